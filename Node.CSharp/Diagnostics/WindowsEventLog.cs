using System.Runtime.InteropServices;

namespace Kv.Node.Diagnostics;

/// <summary>Writes to the Application log. Unlike .NET's EventLog, this needs no administrator rights if the source is not registered.</summary>
internal static partial class WindowsEventLog
{
    private const ushort ErrorType = 1;

    /// <summary>The same id as in the node's own log.</summary>
    private const uint EventId = 106;

    /// <summary>Windows rejects longer texts.</summary>
    private const int LengthMax = 31_000;

    public static void Error(string message)
    {
        var source = RegisterEventSource(server: null, "kvnode");
        _ = ReportEvent(source, ErrorType, 0, EventId, 0, 1, 0, [message[..Math.Min(message.Length, LengthMax)]], 0);
        _ = DeregisterEventSource(source);
    }

    [LibraryImport("advapi32", EntryPoint = "RegisterEventSourceW", StringMarshalling = StringMarshalling.Utf16)]
    private static partial nint RegisterEventSource(string? server, string name);

    [LibraryImport("advapi32", EntryPoint = "ReportEventW", StringMarshalling = StringMarshalling.Utf16)]
    private static partial int ReportEvent(
        nint source, ushort type, ushort category, uint id, nint user, ushort textCount, uint dataBytes, [In] string[] texts, nint data);

    [LibraryImport("advapi32")]
    private static partial int DeregisterEventSource(nint source);
}
