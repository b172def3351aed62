namespace Checking.Search;

/// <summary>A contradiction at a revision.</summary>
/// <param name="Rule">The violated rule.</param>
/// <param name="Source">The operation, watcher or state that contradicts; null if there is none.</param>
/// <param name="Keys">The keys it depends on: candidates that do not touch them cannot resolve it.</param>
/// <param name="IsFinal">True if, given the previous state, the source alone proves the contradiction.</param>
internal sealed record Mismatch(long Revision, string Rule, string Message, object? Source, KeySet Keys, bool IsFinal = true);
