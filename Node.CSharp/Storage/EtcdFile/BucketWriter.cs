using System.Runtime.CompilerServices;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>Writes the pages of a bucket bottom up, in ascending order of page numbers: leaves in key order, and each
/// branch page after its last child. Keeps at most one page of each level in memory.</summary>
internal sealed class BucketWriter
{
    private readonly LeafPage _leaf;
    private readonly BranchLevel[] _levels;
    private readonly byte[] _branch = new byte[EtcdFileFormat.PageBytes];
    private ulong _next;

    /// <param name="first">Number of the first page.</param>
    public BucketWriter(BucketLayout layout, ulong first, LeafPage leaf)
    {
        _leaf = leaf;
        _next = first;
        _levels =
        [
            .. layout.Levels.Select((pages, i) => new BranchLevel(i == 0 ? layout.Leaves : layout.Levels[i - 1], pages)),
        ];
    }

    /// <summary>Number of the root page, after all pages are written.</summary>
    public ulong Root { get; private set; }

    /// <summary>Returns all pages. Each piece is valid until the next one is requested.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> WriteAsync(
        PairSource pairs, ValueReader values, [EnumeratorCancellation] CancellationToken token)
    {
        var fill = default(LeafFill);
        while (pairs.MoveNext())
        {
            var bytes = (long)pairs.KeyLength + pairs.ValueLength;
            if (fill.IsFullFor(bytes))
            {
                foreach (var piece in CloseLeaf())
                {
                    yield return piece;
                }

                fill = default;
            }

            fill.Add(bytes);
            await pairs.LoadAsync(values, token);
            _leaf.Add(pairs);
        }

        foreach (var piece in CloseLeaf())
        {
            yield return piece;
        }
    }

    /// <summary>Returns the leaf and the branch pages it completes.</summary>
    private IEnumerable<ReadOnlyMemory<byte>> CloseLeaf()
    {
        var firstKey = _leaf.FirstKey;
        var leaf = _leaf.Close(_next);
        Root = _next;
        _next += (ulong)(leaf.Length / EtcdFileFormat.PageBytes);
        yield return leaf;
        foreach (var level in _levels)
        {
            level.Add(firstKey, Root);
            if (!level.IsFull)
            {
                break;
            }

            firstKey = level.FirstKey;
            Root = _next++;
            Array.Clear(_branch);
            level.Close(Root, _branch);
            yield return _branch;
        }
    }
}
