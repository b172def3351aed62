using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>The reads of ranges that several cmdlets share.</summary>
internal static class RangeReads
{
    /// <summary>Reads the keys of a range page by page, all at the same revision.</summary>
    /// <param name="limit">The maximum number of keys, or 0 for no limit.</param>
    public static IEnumerable<KeyValue> Rows(
        this KvConnectedCommandBase command, RangeRequest request, long limit = 0)
    {
        var pager = new RangePager(command.Used.Client.Core, request with { Limit = limit });
        while (command.Send((_, call) => pager.NextAsync(call)) is { } page)
        {
            foreach (var row in page)
            {
                yield return row;
            }
        }
    }

    /// <summary>Checks a prefix before a command changes or exports its keys.</summary>
    /// <exception cref="KvValueException">The prefix looks like the name of a folder, but also selects other
    /// keys.</exception>
    public static void RequireFolder(
        this KvConnectedCommandBase command, KeyRange range, string separator = "/", long revision = 0)
    {
        if (range.FolderName is not { } name)
        {
            return;
        }

        try
        {
            var key =
                command.Send((client, call) => client.FindOutsiderAsync(name, separator, revision, call));
            if (key is not null)
            {
                throw KeyAdvice.BeyondFolder(name, separator, key);
            }
        }
        catch (KvException denied) when (denied.ErrorId == KvErrorId.PermissionDenied)
        {
            denied.Advice = $"To select only the folder, write '{name}{separator}'.";
            throw;
        }
    }
}
