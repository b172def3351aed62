using System.Buffers.Binary;
using Kv.Node.Platform;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>Receives a pair of a bucket. The spans are valid only during the call.</summary>
/// <param name="offset">File offset of the pair in bytes, for error messages.</param>
internal delegate void PairVisitor(long offset, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

/// <summary>Reads etcd data files and snapshots with any page size, even if one meta page is damaged, and with or
/// without a freelist, inline buckets or a checksum. Checks everything it reads and reports damage with its offset.
/// Each bucket can be read only once.</summary>
internal sealed class EtcdFileReader : IDisposable
{
    /// <summary>Maximum tree depth, far beyond what fits on any disk.</summary>
    private const int DepthMax = 64;

    private readonly IDiskFile _file;
    private readonly MetaPage _meta;
    private readonly PageReader _pages;
    private readonly byte[][] _buffers = new byte[DepthMax][];
    private readonly List<EtcdBucket> _buckets = [];

    private EtcdFileReader(IDiskFile file, MetaPage meta)
    {
        _file = file;
        _meta = meta;
        _pages = new PageReader(file, meta);
        Array.Fill(_buffers, []);
    }

    /// <summary>Total size of all pages, without preallocated space and the checksum.</summary>
    public long PageBytes => (long)_meta.PageCount * _meta.PageBytes;

    /// <summary>All buckets in name order.</summary>
    public IReadOnlyList<EtcdBucket> Buckets => _buckets;

    /// <exception cref="DamagedEtcdFileException">The file is not in etcd's format, or its root bucket is damaged.</exception>
    /// <exception cref="DiskFailureException">The file cannot be read.</exception>
    public static EtcdFileReader Open(IDisk disk, string path)
    {
        var file = disk.OpenRead(path);
        try
        {
            var reader = new EtcdFileReader(file, MetaPages.Read(file));
            reader.ReadBuckets();
            return reader;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Returns the bucket with this name, or null.</summary>
    public EtcdBucket? Find(string name) => _buckets.Find(bucket => bucket.Name == name);

    /// <summary>Visits the pairs of a bucket in key order.</summary>
    public void Walk(EtcdBucket bucket, PairVisitor visit)
    {
        if (bucket.Inline.Length > 0)
        {
            VisitLeaf(bucket.Inline, bucket.Offset, default, default, PairsOnly(visit));
        }
        else
        {
            WalkPage(bucket.Root, default, default, 0, PairsOnly(visit));
        }
    }

    /// <summary>Checks that every page is either in use or free. Call this after reading all buckets. Does nothing
    /// for files without a freelist.</summary>
    /// <exception cref="DamagedEtcdFileException">A page is neither in use nor free, or both.</exception>
    public void CheckFreePages()
    {
        if (_meta.Freelist == MetaPage.NoFreelist)
        {
            return;
        }

        var offset = _pages.OffsetOf(_meta.Freelist);
        var page = _pages.Read(_meta.Freelist, ref _buffers[0]);
        var elements = new PageElements(page);
        var ids = page[EtcdFileFormat.PageHeaderBytes..];
        ulong count = (ulong)elements.Count;
        if (elements.Flags == EtcdFileFormat.FreelistPage && count == EtcdFileFormat.FreelistCountElsewhere)
        {
            count = BinaryPrimitives.ReadUInt64LittleEndian(ids);
            ids = ids[sizeof(ulong)..];
        }

        if (elements.Flags != EtcdFileFormat.FreelistPage || count > (ulong)ids.Length / sizeof(ulong))
        {
            throw Damage(offset, $"page {_meta.Freelist} is not a valid freelist");
        }

        for (var i = 0; i < (int)count; i++)
        {
            _pages.MarkFree(BinaryPrimitives.ReadUInt64LittleEndian(ids[(i * sizeof(ulong))..]), offset);
        }

        if (_pages.FindLost() is var lost and not 0)
        {
            throw Damage(_pages.OffsetOf(lost), $"page {lost} is neither in use nor free");
        }
    }

    /// <summary>Creates an exception that names the file.</summary>
    public DamagedEtcdFileException Damage(long offset, string reason) => new(_file.Path, offset, reason);

    public void Dispose() => _file.Dispose();

    private void ReadBuckets()
    {
        WalkPage(_meta.Root, default, default, 0, (offset, flags, key, value) =>
        {
            if (flags != EtcdFileFormat.BucketElement)
            {
                throw Damage(offset, "a pair outside of any bucket");
            }

            _buckets.Add(EtcdBucket.TryRead(offset, key, value) ?? throw Damage(offset, "truncated bucket"));
        });
    }

    private ElementVisitor PairsOnly(PairVisitor visit) => (offset, flags, key, value) =>
    {
        if (flags != 0)
        {
            throw Damage(offset, "nested bucket, which etcd never creates");
        }

        visit(offset, key, value);
    };

    /// <param name="lower">Minimum key of the page.</param>
    /// <param name="upper">Exclusive upper bound of its keys; empty if unbounded.</param>
    private void WalkPage(ulong number, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, int depth, ElementVisitor visit)
    {
        if (depth == DepthMax)
        {
            throw Damage(_pages.OffsetOf(number), $"the tree is deeper than {DepthMax} pages");
        }

        var page = _pages.Read(number, ref _buffers[depth]);
        var offset = _pages.OffsetOf(number);
        switch (new PageElements(page).Flags)
        {
            case EtcdFileFormat.LeafPage:
                VisitLeaf(page, offset, lower, upper, visit);
                break;
            case EtcdFileFormat.BranchPage:
                WalkBranch(page, offset, lower, upper, depth, visit);
                break;
            case var flags:
                throw Damage(offset, $"page {number} has type 0x{flags:x}, expected a leaf or branch page");
        }
    }

    private void WalkBranch(
        ReadOnlySpan<byte> page, long offset, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, int depth,
        ElementVisitor visit)
    {
        var elements = new PageElements(page);
        RequireSpace(elements, offset);
        if (elements.Count == 0)
        {
            throw Damage(offset, "a branch page without children");
        }

        for (var i = 0; i < elements.Count; i++)
        {
            var at = offset + PageElements.OffsetOf(i);
            ReadOnlySpan<byte> next = upper;
            if (!elements.TryReadBranch(i, out var key, out var child)
                || (i + 1 < elements.Count && !elements.TryReadBranch(i + 1, out next, out _)))
            {
                throw Damage(at, "a key extends beyond its page");
            }

            RequireOrder(key, lower, upper, at);
            if (i + 1 < elements.Count && key.SequenceCompareTo(next) >= 0)
            {
                throw Damage(at, "keys out of order in a branch page");
            }

            WalkPage(child, key, next, depth + 1, visit);
        }
    }

    private void VisitLeaf(
        ReadOnlySpan<byte> page, long offset, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, ElementVisitor visit)
    {
        var elements = new PageElements(page);
        RequireSpace(elements, offset);
        ReadOnlySpan<byte> previous = default;
        for (var i = 0; i < elements.Count; i++)
        {
            var at = offset + PageElements.OffsetOf(i);
            if (!elements.TryReadLeaf(i, out var flags, out var key, out var value))
            {
                throw Damage(at, "a key or value extends beyond its page");
            }

            RequireOrder(key, lower, upper, at);
            if (key.IsEmpty || (i > 0 && previous.SequenceCompareTo(key) >= 0))
            {
                throw Damage(at, "keys out of order in a leaf page");
            }

            previous = key;
            visit(at, flags, key, value);
        }
    }

    private void RequireSpace(PageElements elements, long offset)
    {
        if (!elements.HaveSpace)
        {
            throw Damage(offset, $"the page is too small for its {elements.Count} elements");
        }
    }

    private void RequireOrder(ReadOnlySpan<byte> key, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, long offset)
    {
        if (key.SequenceCompareTo(lower) < 0 || (!upper.IsEmpty && key.SequenceCompareTo(upper) >= 0))
        {
            throw Damage(offset, "a key outside the range given by the parent page");
        }
    }

    private delegate void ElementVisitor(long offset, uint flags, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);
}

/// <summary>Thrown when a file is not an etcd data file or is damaged.</summary>
/// <param name="offset">Offset of the damage in bytes.</param>
internal sealed class DamagedEtcdFileException(string file, long offset, string reason)
    : StorageException($"{file} at offset {offset}: {reason}; use another copy of the file, or another snapshot")
{
    /// <summary>Offset of the damage in bytes.</summary>
    public long Offset { get; } = offset;
}
