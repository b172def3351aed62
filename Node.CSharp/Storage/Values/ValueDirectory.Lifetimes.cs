// A file is new while a writer fills it, in use while the latest state has live bytes in it, and then retired. A retired file is
// deleted once no snapshot holds it and no reader pins it.
using Kv.Core.Apply;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

internal sealed partial class ValueDirectory
{
    private readonly ValuePins _pins;

    /// <summary>The files that each snapshot on disk holds.</summary>
    private readonly Dictionary<string, ValueFile[]> _kept = new(StringComparer.Ordinal);

    public TimeSpan OldestPinAge => _pins.OldestAge;

    /// <summary>The files that the snapshots on disk refer to.</summary>
    public ValueFile[] Kept
    {
        get
        {
            lock (_lock)
            {
                return [.. _kept.Values.SelectMany(files => files).Distinct()];
            }
        }
    }

    /// <summary>Keeps the files of the latest state for a reader, unless the disk is about to be full.</summary>
    public IDisposable Pin() => _pins.Take(Volatile.Read(ref _last));

    /// <summary>Ends the protection of new files. Call this when a hold or the latest state has all rows that refer to them.</summary>
    public void Settle(ValueFile[] files)
    {
        lock (_lock)
        {
            Array.ForEach(files, file => file.IsNew = false);
        }
    }

    /// <summary>Keeps files until <see cref="Release(ValueFile[])"/>. Returns null, and holds none, if one is already deleted.</summary>
    public ValueFile[]? TryHold(IEnumerable<long> numbers)
    {
        lock (_lock)
        {
            ValueFile[] files = [.. numbers.Select(number => _files.GetValueOrDefault(number)!)];
            if (!Array.TrueForAll(files, file => file is { IsDeleted: false }))
            {
                return null;
            }

            Array.ForEach(files, file => file.Holds++);
            return files;
        }
    }

    public void Release(ValueFile[] held)
    {
        lock (_lock)
        {
            Array.ForEach(held, file => file.Holds--);
        }
    }

    /// <summary>Holds files as long as a snapshot exists. If it replaces one of the same name, the files of that one stay too: its
    /// state may be waiting for the applier.</summary>
    public void Keep(string snapshot, IEnumerable<long> numbers)
    {
        lock (_lock)
        {
            var held = TryHold(numbers) ?? throw new Core.InvariantException("values-deleted", $"{snapshot} refers to a deleted file");
            _kept[snapshot] = [.. _kept.GetValueOrDefault(snapshot, []), .. held];
        }
    }

    /// <summary>Called when the deletion of a snapshot is durable.</summary>
    public void Release(string snapshot)
    {
        lock (_lock)
        {
            Release(_kept.Remove(snapshot, out var held) ? held : []);
        }
    }

    /// <summary>Retires and deletes files. Call this only after the snapshots on disk were passed to <see cref="Keep"/>, and on one
    /// thread at a time.</summary>
    /// <param name="latest">Returns the latest state.</param>
    /// <param name="ignoresPins">True to free space even if slow readers then find their rows compacted.</param>
    public void DeleteUnused(Func<StoreState> latest, bool ignoresPins = false)
    {
        lock (_lock)
        {
            // Inside the lock, so that the state has the rows of all settled files.
            var state = latest();
            foreach (var file in _files.Values)
            {
                var isUsed = file.IsNew || state.LiveBytesIn(file.Number) > 0;
                file.RetiredAt = isUsed ? null : file.RetiredAt ?? _clock.GetTimestamp();
                var isHeld = file.Holds > 0;
                file.IsDeleted |= file.RetiredAt is { } at && !isHeld && (ignoresPins || !file.IsOpen || !_pins.Keep(file.Number, at));
            }
        }

        foreach (var file in Files.Where(file => file.IsDeleted))
        {
            try
            {
                Delete(file);
            }
            catch (DiskFailureException failure) when (failure.IsShortage)
            {
                // Another program has it open, or btrfs needs space to delete it. The next call tries again.
            }
        }
    }

    private void Delete(ValueFile file)
    {
        file.Close();
        if (_disk.Exists(file.Path))
        {
            using var content = _disk.Open(file.Path);
            _disk.Delete(file.Path);
            content.Free();
        }

        lock (_lock)
        {
            _files.Remove(file.Number);
        }
    }
}
