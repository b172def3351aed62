using System.Buffers.Binary;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>Reads the elements of a leaf or branch page, or of an inline bucket. Checks every offset against the page
/// length.</summary>
internal readonly ref struct PageElements
{
    private readonly ReadOnlySpan<byte> _page;

    /// <param name="page">The whole page, including header and overflow.</param>
    public PageElements(ReadOnlySpan<byte> page)
    {
        _page = page;
        Flags = BinaryPrimitives.ReadUInt16LittleEndian(page[8..]);
        Count = BinaryPrimitives.ReadUInt16LittleEndian(page[10..]);
    }

    public ushort Flags { get; }

    /// <summary>Number of elements as stated in the page header.</summary>
    public int Count { get; }

    /// <summary>Whether the element array fits into the page.</summary>
    public bool HaveSpace =>
        Count <= EtcdFileFormat.ElementsMax && OffsetOf(Count) <= _page.Length;

    public static int OffsetOf(int index) =>
        EtcdFileFormat.PageHeaderBytes + (index * EtcdFileFormat.ElementBytes);

    /// <summary>Returns false if the key or value extends beyond the page.</summary>
    public bool TryReadLeaf(int index, out uint flags, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        var offset = OffsetOf(index);
        var element = _page[offset..];
        flags = BinaryPrimitives.ReadUInt32LittleEndian(element);
        var start = (ulong)offset + BinaryPrimitives.ReadUInt32LittleEndian(element[4..]);
        var keyLength = BinaryPrimitives.ReadUInt32LittleEndian(element[8..]);
        var valueLength = BinaryPrimitives.ReadUInt32LittleEndian(element[12..]);
        value = default;
        return TrySlice(start, keyLength, out key) && TrySlice(start + keyLength, valueLength, out value);
    }

    /// <summary>Returns false if the key extends beyond the page.</summary>
    public bool TryReadBranch(int index, out ReadOnlySpan<byte> key, out ulong child)
    {
        var offset = OffsetOf(index);
        var element = _page[offset..];
        var start = (ulong)offset + BinaryPrimitives.ReadUInt32LittleEndian(element);
        child = BinaryPrimitives.ReadUInt64LittleEndian(element[8..]);
        return TrySlice(start, BinaryPrimitives.ReadUInt32LittleEndian(element[4..]), out key);
    }

    private bool TrySlice(ulong start, uint length, out ReadOnlySpan<byte> slice)
    {
        slice = default;
        if (start + length > (ulong)_page.Length)
        {
            return false;
        }

        slice = _page.Slice((int)start, (int)length);
        return true;
    }
}
