using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Calls;

/// <summary>Links the revisions that one command writes in one cluster, so that they are listed and undone
/// together. Each write after the first names the first one's revision.</summary>
internal sealed class CommandRevisions
{
    private long _first;

    /// <summary>True if the caller cannot tell which other writes belong to the command.</summary>
    public bool IsFragment { get; init; }

    /// <summary>True if the command follows a watch, so that each write is a change of its own.</summary>
    public bool IsEndless { get; set; }

    /// <summary>Returns the header for the next write of a call; null if the write needs none.</summary>
    public static string? HeaderOf(Call call)
    {
        if (call is { Command: null, Undoes: 0 })
        {
            return null;
        }

        List<string> fields = [];
        var first = call.Command is { IsEndless: false } command ? Interlocked.Read(ref command._first) : 0;
        if (first > 0)
        {
            fields.Add(FormattableString.Invariant($"continues={first}"));
        }

        if (call.Undoes > 0)
        {
            fields.Add(FormattableString.Invariant($"undoes={call.Undoes}"));
        }

        if (call.Command is { IsFragment: true })
        {
            fields.Add("fragment");
        }

        return fields.Count > 0 ? string.Join(",", fields) : null;
    }

    /// <summary>Remembers the revision of a response, if its request has made the command's first
    /// one.</summary>
    public async Task<T> ObserveAsync<T>(object request, Task<T> sending)
        where T : Response
    {
        var response = await sending.ConfigureAwait(false);
        var hasWritten = response switch
        {
            TxnResponse applied when request is ApplyRequest change => applied.Succeeded && !change.CheckOnly,
            TxnResponse txn => HasWritten(txn),
            DeleteRangeResponse delete => delete.Deleted > 0,
            _ => request is PutRequest,
        };
        if (hasWritten)
        {
            Interlocked.CompareExchange(ref _first, response.Header.Revision, 0);
        }

        return response;
    }

    private static bool HasWritten(TxnResponse txn) => Array.Exists(txn.Responses, HasWritten);

    private static bool HasWritten(ResponseOp result) => result.Put is not null
        || result.DeleteRange?.Deleted > 0
        || (result.Txn is { } inner && HasWritten(inner));
}
