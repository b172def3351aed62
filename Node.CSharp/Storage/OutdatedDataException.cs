namespace Kv.Node.Storage;

/// <summary>The log lacks entries that this member has confirmed.</summary>
internal sealed class OutdatedDataException(string message) : Exception(message);
