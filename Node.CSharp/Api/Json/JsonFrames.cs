using System.Buffers;
using System.IO.Pipelines;
using System.Text.Json;
using Grpc.Core;
using Kv.Node.Api.Budgets;
using Kv.Node.Api.Grpc;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Json;

/// <summary>Splits a request body into its JSON values as they arrive.</summary>
/// <param name="admit">Waits for the memory of a value that is not small.</param>
internal sealed class JsonFrames(
    PipeReader body, int bytesMax, Func<CancellationToken, ValueTask<Upload>> admit) : IDisposable
{
    private Upload? _upload;

    /// <summary>Reads the next value and passes its bytes to <paramref name="use"/>. The value keeps its
    /// memory until <see cref="Release"/>.</summary>
    /// <returns>False at the end of the body.</returns>
    /// <exception cref="ProtoJsonException">The value is malformed, incomplete or too large.</exception>
    /// <exception cref="RpcException">Other requests keep the memory, or the upload has stalled.</exception>
    public async ValueTask<bool> ReadAsync(Action<ReadOnlySequence<byte>> use, CancellationToken token)
    {
        var known = 0L;
        while (true)
        {
            var read = known > RequestBudget.SmallBytes
                ? await ReadAdmittedAsync(known, token)
                : await body.ReadAsync(token);
            // Always advance the reader, even after an error. Otherwise the connection could not be reused.
            var (consumed, examined) = (read.Buffer.End, read.Buffer.End);
            try
            {
                var start = SkipBlanks(read.Buffer);
                var rest = read.Buffer.Slice(start);
                if (MayHaveEnded(rest, known) && TryFindEnd(rest, out var end))
                {
                    _upload?.Complete();
                    use(rest.Slice(0, end));
                    (consumed, examined) = (end, end);
                    return true;
                }

                if (rest.Length > bytesMax)
                {
                    throw new ProtoJsonException("a JSON value is too large");
                }

                if (read.IsCompleted)
                {
                    return rest.IsEmpty ? false : throw new ProtoJsonException("unexpected end of JSON input");
                }

                (consumed, known) = (start, rest.Length);
            }
            finally
            {
                body.AdvanceTo(consumed, examined);
            }
        }
    }

    /// <summary>Returns the memory of the last value to the budget.</summary>
    public void Release() => Interlocked.Exchange(ref _upload, null)?.Dispose();

    public void Dispose() => Release();

    /// <summary>Avoids parsing a long value again after each piece of a text in it.</summary>
    private static bool MayHaveEnded(in ReadOnlySequence<byte> value, long known) =>
        known <= RequestBudget.SmallBytes || value.Slice(known).PositionOf((byte)'}') is not null;

    private async ValueTask<ReadResult> ReadAdmittedAsync(long known, CancellationToken token)
    {
        try
        {
            var upload = _upload ??= await admit(token);
            ReadResult read;
            await using (upload.Stalled.Register(body.CancelPendingRead))
            {
                read = await body.ReadAsync(token);
            }

            upload.Count((int)(read.Buffer.Length - known));
            if (upload.Stalled.IsCancellationRequested)
            {
                body.AdvanceTo(read.Buffer.End);
                throw ChangeErrors.UploadStalled;
            }

            return read;
        }
        catch (EtcdException refusal)
        {
            throw RpcErrors.TryTranslate(refusal)!;
        }
    }

    private static SequencePosition SkipBlanks(in ReadOnlySequence<byte> bytes)
    {
        var reader = new SequenceReader<byte>(bytes);
        reader.AdvancePastAny(" \t\r\n"u8);
        return reader.Position;
    }

    private static bool TryFindEnd(in ReadOnlySequence<byte> bytes, out SequencePosition end)
    {
        end = default;
        if (bytes.IsEmpty)
        {
            return false;
        }

        try
        {
            var reader = new Utf8JsonReader(bytes, isFinalBlock: false, state: default);
            if (!reader.Read() || !reader.TrySkip())
            {
                return false;
            }

            end = reader.Position;
            return true;
        }
        catch (JsonException e)
        {
            throw ProtoJsonException.At(e);
        }
    }
}
