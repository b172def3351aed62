using Grpc.Core;
using Kv.Client.Core.Calls;
using Kv.Client.Transport;
using Kv.Common.Protos;

namespace Kv.Client;

/// <summary>Downloads a member's snapshot for kvctl and kvnode. Keep-alive pings end the download if the member freezes.</summary>
internal static class SnapshotDownload
{
    /// <summary>Writes and verifies the file.</summary>
    /// <exception cref="KvException">The download failed.</exception>
    public static async Task<SavedSnapshot> RunAsync(Connection connection, Stream file, TimeSpan? limit)
    {
        try
        {
            // A login without a time limit would be repeated forever.
            await connection.ConnectAsync().ConfigureAwait(false);
            // Repeating a download without a time limit might never end.
            var saved = await connection.RunAsync(
                (member, options) => CopyAsync(file, member, options), isRepeatable: false, limit)
                .ConfigureAwait(false);
            Verify(file);
            return saved;
        }
        catch (KvOutcomeUnknownException problem)
        {
            throw new KvException(problem.Message.Replace(KvOutcomeUnknownException.Hint, "", StringComparison.Ordinal), problem.StatusCode, problem);
        }
    }

    private static async Task<SavedSnapshot> CopyAsync(Stream file, MemberChannel member, CallOptions options)
    {
        var (version, dataKeys) = ("", "");
        using var call = member.Invoker.AsyncServerStreamingCall(Rpc.Snapshot, null, options, new SnapshotRequest());
        while (await call.ResponseStream.MoveNext().ConfigureAwait(false))
        {
            await file.WriteAsync(call.ResponseStream.Current.Blob.Memory).ConfigureAwait(false);
            version = call.ResponseStream.Current.Version is { Length: > 0 } sent ? sent : version;
            dataKeys += call.ResponseStream.Current.DataKeys;
        }

        return new(version, dataKeys);
    }

    /// <summary>Compares the hash at the end of the file with its content.</summary>
    /// <exception cref="KvException">They differ.</exception>
    public static void Verify(Stream file)
    {
        var length = file.Length - SnapshotChecksum.Size;
        if (length <= 0 || length % 512 != 0)
        {
            throw new KvException("the server sent an incomplete snapshot", StatusCode.DataLoss);
        }

        if (!SnapshotChecksum.Matches(file))
        {
            throw new KvException("the snapshot was damaged in transit: checksum mismatch", StatusCode.DataLoss);
        }
    }
}

/// <param name="Version">The member's version; empty if it reports none.</param>
/// <param name="DataKeys">The ids of the data keys that its secrets need; empty without secrets.</param>
internal sealed record SavedSnapshot(string Version, string DataKeys);
