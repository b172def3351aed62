using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;
using Kv.Node.Platform;
using Kv.Node.Protos;

namespace Kv.Ctl.Commands;

internal sealed class SnapshotSaveCommand() : CtlCommand("save", "Saves a snapshot of a member to a file.", "<filename>")
{
    public override IReadOnlyList<OutputFormat> Missing => [];

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "snapshot save expects one argument");
        var path = run.Words[0];
        using var connection = await run.ConnectAsync();
        if (connection.Endpoints.Count > 1)
        {
            // A member that was cut off would save old data. With a single endpoint, a member can be saved without a leader.
            await connection.ReadAsync(Rpc.Range, new RangeRequest { Key = ByteString.CopyFromUtf8("health") });
        }

        string version;
        try
        {
            // Repeating a download without a time limit might never end.
            version = await connection.RunAsync(PrivateFiles.Replaceable(path), SaveAsync, new(IsRepeatable: false, run.Unlimited), CancellationToken.None);
        }
        catch (KvOutcomeUnknownException problem)
        {
            throw new CtlException(ExitCode.Error, problem.Message.Replace(KvOutcomeUnknownException.Hint, "", StringComparison.Ordinal), problem);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new CtlException(ExitCode.Error, $"cannot write {path}: {problem.Message}", problem);
        }

        run.Output.Line($"Snapshot saved at {path}");
        if (run.Output.Is36 && version.Length > 0)
        {
            run.Output.Line($"Server version {version}");
        }
    }

    /// <summary>Downloads a snapshot, and returns the version of the member. The file gets its name when it is complete and on the
    /// disk.</summary>
    private static async Task<string> SaveAsync(string path, MemberChannel member, CallOptions options)
    {
        var part = $"{path}.part";
        var version = "";
        try
        {
            using var call = member.Invoker.AsyncServerStreamingCall(Rpc.Snapshot, null, options, new SnapshotRequest());
            await using (var file = PrivateFiles.Open(part, FileMode.Create, FileAccess.ReadWrite, FileShare.Read))
            {
                while (await call.ResponseStream.MoveNext())
                {
                    await file.WriteAsync(call.ResponseStream.Current.Blob.Memory);
                    version = call.ResponseStream.Current.Version is { Length: > 0 } sent ? sent : version;
                }

                await CheckAsync(file);
                DiskSync.File(file);
            }

            FileInUse.Retry(() => FileInUse.Move(part, path));
            DiskSync.Name(path);
            return version;
        }
        catch
        {
            File.Delete(part);
            throw;
        }
    }

    /// <summary>Compares the hash at the end of the file with its content.</summary>
    private static async Task CheckAsync(FileStream file)
    {
        var length = file.Length - SHA256.HashSizeInBytes;
        if (length <= 0 || length % 512 != 0)
        {
            throw new IOException("the server sent an incomplete snapshot");
        }

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[1 << 20];
        file.Position = 0;
        while (length > 0)
        {
            var read = await file.ReadAsync(buffer.AsMemory(0, (int)Math.Min(length, buffer.Length)));
            hash.AppendData(buffer, 0, read);
            length -= read;
        }

        var stored = new byte[SHA256.HashSizeInBytes];
        await file.ReadExactlyAsync(stored);
        if (!hash.GetHashAndReset().AsSpan().SequenceEqual(stored))
        {
            throw new IOException("the snapshot was damaged in transit: checksum mismatch");
        }
    }
}
