namespace Damage;

/// <summary>The kinds of damage.</summary>
internal enum DamageKind
{
    BitFlipped,
    CutShort,
    MadeLonger,
    Sector512Zeroed,
    Sector4096Zeroed,
    SectorsSwapped,
    SectorStale,
    FileGone,
    FileRenamed,
    FileDoubled,
    FileReplaced,
}

/// <summary>One kind of damage at one place of a file.</summary>
/// <param name="Kind">The kind of damage.</param>
/// <param name="File">The file.</param>
/// <param name="At">The offset of the damage in bytes; 0 if it concerns the whole file.</param>
/// <param name="Content">Returns the damaged content of the file; null if the damage is of another kind.</param>
/// <param name="Change">Modifies the disk, if the damage is of another kind.</param>
/// <param name="What">A description for the report.</param>
internal sealed record Case(DamageKind Kind, string File, long At, Func<byte[]>? Content, Action<MemoryDisk>? Change, string What)
{
    /// <summary>Applies the damage to a copy of the disk.</summary>
    public void Apply(MemoryDisk disk)
    {
        if (Content is not null)
        {
            disk.Put(File, Content());
        }

        Change?.Invoke(disk);
        disk.Changes = 0;
    }
}
