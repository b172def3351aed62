using System.Buffers;
using System.IO.Compression;
using K4os.Compression.LZ4;
using Kv.Core.Mvcc;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>Encodes the content of a <see cref="RowsPart"/>. Equal rows give equal bytes, so any member can repair a part.</summary>
internal sealed class RowCodec(ValueReader values) : IDisposable
{
    private const int NumberBytes = 8;

    private readonly BinaryWriter _writer = new(new MemoryStream());
    private readonly ArrayBufferWriter<byte> _packed = new();

    /// <summary>The approximate size of a row before compression.</summary>
    public static long SizeOf(Row row) => NumberBytes + row.Key.Length + row.ValueLength;

    /// <summary>Returns rows that refer to the content.</summary>
    public static IEnumerable<Row> Decode(byte[] content)
    {
        using var reader = new BinaryReader(new MemoryStream(content));
        for (long revision = 0; reader.BaseStream.Position < content.Length;)
        {
            revision += Number();
            var (sub, age, version, lease) = (Number(), Number(), Number(), Number());
            yield return new Row(Bytes(), Bytes(), revision - age, revision, sub, version, lease, isTombstone: version == 0);
        }

        long Number() => reader.Read7BitEncodedInt64();

        ReadOnlyMemory<byte> Bytes()
        {
            var length = reader.Read7BitEncodedInt();
            return content.AsMemory((int)reader.BaseStream.Seek(length, SeekOrigin.Current) - length, length);
        }
    }

    /// <summary>Returns the compressed rows, which are valid until the next call.</summary>
    public async Task<ReadOnlyMemory<byte>> EncodeAsync(IEnumerable<Row> rows, CancellationToken token)
    {
        var content = (MemoryStream)_writer.BaseStream;
        content.SetLength(0);
        long revision = 0;
        await values.ScanAsync(rows, Write, token);
        _packed.ResetWrittenCount();
        LZ4Pickler.Pickle(content.GetBuffer().AsSpan(0, (int)content.Length), _packed);
        return _packed.WrittenMemory;

        void Write(Row row, ReadOnlyMemory<byte> value)
        {
            _writer.Write7BitEncodedInt64(row.ModRevision - revision);
            _writer.Write7BitEncodedInt64(row.SubRevision);
            _writer.Write7BitEncodedInt64(row.ModRevision - row.CreateRevision);
            _writer.Write7BitEncodedInt64(row.Version);
            _writer.Write7BitEncodedInt64(row.Lease);
            _writer.Write7BitEncodedInt(row.Key.Length);
            _writer.Write(row.Key.Span);
            _writer.Write7BitEncodedInt(value.Length);
            _writer.Write(value.Span);
            revision = row.ModRevision;
        }
    }

    public void Dispose() => _writer.Dispose();
}

/// <summary>Encodes which rows of a part a snapshot still has, in a few bits per row. No bytes stand for all rows.</summary>
internal static class KeptRows
{
    public static byte[] Encode(IEnumerable<RowPosition> rows)
    {
        var bytes = new MemoryStream();
        using (var writer = new BinaryWriter(new BufferedStream(new DeflateStream(bytes, CompressionLevel.Optimal))))
        {
            RowPosition last = default;
            foreach (var row in rows)
            {
                writer.Write7BitEncodedInt64(row.Revision - last.Revision);
                writer.Write7BitEncodedInt64(row.Sub - (row.Revision == last.Revision ? last.Sub : 0));
                last = row;
            }
        }

        return bytes.ToArray();
    }

    /// <returns>Null for all rows.</returns>
    public static HashSet<RowPosition>? Decode(byte[] bytes)
    {
        if (bytes.Length == 0)
        {
            return null;
        }

        using var reader = new BinaryReader(new MemoryStream());
        using var packed = new DeflateStream(new MemoryStream(bytes), CompressionMode.Decompress);
        packed.CopyTo(reader.BaseStream);
        reader.BaseStream.Position = 0;
        var rows = new HashSet<RowPosition>();
        for (RowPosition last = default; reader.BaseStream.Position < reader.BaseStream.Length; rows.Add(last))
        {
            var step = reader.Read7BitEncodedInt64();
            last = new(last.Revision + step, reader.Read7BitEncodedInt64() + (step == 0 ? last.Sub : 0));
        }

        return rows;
    }
}
