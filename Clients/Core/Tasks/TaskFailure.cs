using System.Diagnostics;

namespace Kv.Client.Core.Tasks;

/// <summary>An error whose message is known to contain nothing but Kv's own words.</summary>
internal interface IPlainTaskError
{
    string Summary { get; }
}

/// <summary>Describes a failure for the record of a task. The record is a plain key, and the message of an
/// error may quote a password. So the record has only the kind and the place, and the encrypted output has
/// the message.</summary>
internal static class TaskFailure
{
    /// <param name="place">Null if it is unknown.</param>
    public static string Describe(string kind, string? place) =>
        place is null ? $"{kind}." : $"{kind} at {place}.";

    public static string Describe(Exception problem) => problem is IPlainTaskError plain
        ? plain.Summary
        : Describe(problem.GetType().Name, PlaceOf(problem));

    /// <summary>Returns the innermost line that has symbols, which is usually the application's.</summary>
    private static string? PlaceOf(Exception problem)
    {
        var frames = new StackTrace(problem, fNeedFileInfo: true).GetFrames() ?? [];
        return Array.Find(frames, frame => frame.GetFileName() is not null) is { } found
            ? FormattableString.Invariant(
                $"{Path.GetFileName(found.GetFileName())}, line {found.GetFileLineNumber()}")
            : null;
    }
}
