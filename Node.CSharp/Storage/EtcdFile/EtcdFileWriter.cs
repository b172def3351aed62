using System.Runtime.CompilerServices;
using Kv.Core.Apply;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>Writes a state sequentially in etcd's file format. The state is immutable, so the node can continue
/// accepting writes. Keeps at most one page of each level in memory.</summary>
internal sealed class EtcdFileWriter
{
    private readonly IReadOnlyList<(string Name, Func<PairSource> Open)> _buckets;
    private readonly BucketLayout[] _layouts;

    private EtcdFileWriter(IReadOnlyList<(string Name, Func<PairSource> Open)> buckets, BucketLayout[] layouts)
    {
        _buckets = buckets;
        _layouts = layouts;
        PageCount = EtcdFileFormat.MetaPages + layouts.Sum(layout => layout.Pages) + 1;
    }

    /// <summary>File size in bytes, without a checksum.</summary>
    public long Bytes => PageCount * EtcdFileFormat.PageBytes;

    private long PageCount { get; }

    /// <summary>Computes the file layout from the lengths of all pairs.</summary>
    /// <param name="isForMember">Whether the file is for an etcd member of the same cluster.</param>
    public static EtcdFileWriter Of(StoreState state, CancellationToken token, bool isForMember = false)
    {
        var buckets = EtcdBuckets.Of(state, isForMember);
        return new EtcdFileWriter(buckets, [.. buckets.Select(bucket => BucketLayout.Of(bucket.Open(), token))]);
    }

    /// <summary>Like <see cref="PiecesAsync"/> with <see cref="ValueReader.Local"/>.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Pieces() => PiecesAsync(ValueReader.Local, CancellationToken.None).ToBlockingEnumerable();

    /// <summary>Returns the file in pieces of whole pages. Each piece is valid until the next one is requested.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> PiecesAsync(ValueReader values, [EnumeratorCancellation] CancellationToken token)
    {
        yield return MetaPagesOfFile();
        var leaf = new LeafPage();
        var roots = new ulong[_buckets.Count];
        ulong next = EtcdFileFormat.MetaPages;
        for (var i = 0; i < _buckets.Count; i++)
        {
            var writer = new BucketWriter(_layouts[i], next, leaf);
            await foreach (var piece in writer.WriteAsync(_buckets[i].Open(), values, token))
            {
                yield return piece;
            }

            roots[i] = writer.Root;
            next += (ulong)_layouts[i].Pages;
        }

        for (var i = 0; i < roots.Length; i++)
        {
            leaf.AddBucket(System.Text.Encoding.ASCII.GetBytes(_buckets[i].Name), roots[i]);
        }

        yield return leaf.Close(next);
    }

    /// <summary>Both meta pages. They differ only in page number and transaction, as in etcd's own snapshots.</summary>
    private byte[] MetaPagesOfFile()
    {
        var pages = new byte[EtcdFileFormat.MetaPages * EtcdFileFormat.PageBytes];
        var meta = new MetaPage(
            EtcdFileFormat.PageBytes, (ulong)PageCount - 1, MetaPage.NoFreelist, (ulong)PageCount, Transaction: 1);
        meta.Write(0, pages);
        (meta with { Transaction = 0 }).Write(1, pages.AsSpan(EtcdFileFormat.PageBytes));
        return pages;
    }
}
