using System.Globalization;
using System.Text.RegularExpressions;
using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;

namespace Damage;

/// <summary>A file in a member's data directory. The test damages the file and starts the node.</summary>
internal sealed partial class DirectorySubject : Subject
{
    private readonly MemoryDisk _disk;
    private readonly string _file;
    private readonly IEnumerable<Case> _cases;
    private readonly LogPicture _log;
    private readonly ulong _newestSnapshot;
    private readonly bool _isNewestSegment;

    /// <summary>The content of the log after each record of the newest segment, in reverse order.</summary>
    private readonly List<(int End, Fingerprint Content)> _points = [];

    /// <summary>The hash of the state at each position that the log ever reached.</summary>
    private readonly Dictionary<(ulong Index, ulong Term), ulong> _states = [];

    /// <param name="name">The type of the file.</param>
    /// <param name="disk">The undamaged directory.</param>
    /// <param name="oldest">A state older than all entries of the log.</param>
    /// <param name="newestSnapshot">The index of the newest snapshot.</param>
    /// <param name="file">The path of the file.</param>
    /// <param name="cases">The damage to test.</param>
    public DirectorySubject(
        string name, MemoryDisk disk, StoreState oldest, ulong newestSnapshot, string file, IEnumerable<Case> cases)
        : base(name)
    {
        (_disk, _file, _cases, _newestSnapshot) = (disk, file, cases, newestSnapshot);
        _log = new LogPicture(disk);
        _isNewestSegment = file == _log.Segments[^1];
        for (var count = _log.Records.Count; count > _log.Records.Count - _log.Newest.Count; count--)
        {
            var content = _log.ContentAfter(count, oldest.AppliedIndex);
            _points.Add((
                _log.Records[count - 1].End,
                Fingerprint.Of(content.HardState, oldest, [.. content.Entries], newestSnapshot)));
        }

        _states.Add((oldest.AppliedIndex, oldest.AppliedTerm), ValueReader.Hash(oldest));
        for (var count = 1; count <= _log.Records.Count; count++)
        {
            if (_log.ContentAfter(count, oldest.AppliedIndex).Entries is [.., var last] entries
                && !_states.ContainsKey((last.Index, last.Term)))
            {
                _states.Add((last.Index, last.Term), ValueReader.Hash(StoreMachine.Apply(oldest, [.. entries], [])));
            }
        }
    }

    private Fingerprint Whole => _points[0].Content;

    public override IEnumerable<Case> Cases() => _cases;

    public override Verdict Judge(Case damage)
    {
        var disk = _disk.Copy();
        damage.Apply(disk);
        var damaged = disk.Exists(_file) ? disk[_file].Content() : [];
        var logger = new CapturingLogger();
        try
        {
            var found = Start(disk, logger);
            var verdict = Compare(found, damaged);
            return verdict.Outcome == Outcome.Wrong || logger.Messages.Count == 0 ? verdict : StartAgain(disk, found, verdict);
        }
        catch (Exception refusal) when (refusal is StorageException or DataDirectoryException)
        {
            return JudgeRefusal(damage, refusal, disk, damaged.AsSpan().CommonPrefixLength(_disk[_file].Content()));
        }
        catch (Exception other)
        {
            return Verdict.Wrong(other.ToString());
        }
    }

    private Fingerprint Start(MemoryDisk disk, CapturingLogger logger)
    {
        using var storage = SampleMember.Open(disk, logger);
        return Fingerprint.Of(storage, _newestSnapshot);
    }

    private Verdict Compare(Fingerprint found, byte[] damaged)
    {
        if (found == Whole)
        {
            return new Verdict(Outcome.Exact);
        }

        var end = _isNewestSegment ? _points.Find(point => point.Content == found).End : 0;
        if (end == 0)
        {
            return Verdict.Wrong($"recovered {found}, which was never the content of the log; expected {Whole}");
        }

        var undamaged = _disk[_file].Content();
        return end >= _log.ConfirmedIn(undamaged, undamaged) ? new Verdict(Outcome.Cut)
            : end >= _log.ConfirmedIn(damaged, undamaged) ? new Verdict(Outcome.Earlier)
            : Verdict.Wrong($"recovered only up to offset {end}, although a confirmation shows that more was durable");
    }

    /// <summary>Starts the node again after a start with a damaged directory. It must find an undamaged directory with the same
    /// content.</summary>
    private Verdict StartAgain(MemoryDisk disk, Fingerprint first, Verdict verdict)
    {
        var logger = new CapturingLogger();
        var second = Start(disk, logger);
        return second == first && logger.Messages.Count == 0
            ? verdict
            : Verdict.Wrong($"the next start recovered {second} instead of {first}; {string.Join("; ", logger.Messages)}");
    }

    private Verdict JudgeRefusal(Case damage, Exception refusal, MemoryDisk disk, long first)
    {
        var isOneFile = damage.Content is not null && damage.Kind != DamageKind.FileReplaced;
        var offset = Offset().Match(refusal.Message);
        var where = !refusal.Message.Contains(isOneFile ? _file : SampleMember.DataDirectory, StringComparison.Ordinal) ? "names no file"
            : !Remedy().IsMatch(refusal.Message) ? "suggests no solution"
            : isOneFile && (!offset.Success || long.Parse(offset.Groups[1].Value, CultureInfo.InvariantCulture) > first)
                ? $"should name an offset up to {first}"
            : refusal is CorruptLogException && disk.Changes > 0 ? "was made after changing the directory"
            : JudgeSalvage(disk);
        return where.Length == 0 ? new Verdict(Outcome.Refused) : Verdict.Wrong($"a refusal that {where}: {refusal.Message}");
    }

    /// <summary>If a node refuses to start, checks the data that can be salvaged: it must be a previous state of the member, and
    /// the message "nothing is missing" must be true.</summary>
    private string JudgeSalvage(MemoryDisk disk)
    {
        var options = new NodeOptions { DataDir = SampleMember.DataDirectory };
        var changes = disk.Changes;
        if (SalvagedMember.Read(disk, options) is not { } remains)
        {
            return disk.Paths.Any(path => path.EndsWith(".snapshot", StringComparison.Ordinal)
                && _disk.Exists(path) && disk[path].Content().AsSpan().SequenceEqual(_disk[path].Content()))
                    ? "leaves nothing to salvage" : "";
        }

        var state = remains.State;
        return !_states.TryGetValue((state.AppliedIndex, state.AppliedTerm), out var hash) || hash != ValueReader.Hash(state)
                ? $"salvages a state at index {state.AppliedIndex} that never existed"
            : remains.IsWhole && state.AppliedIndex != Whole.Last ? $"salvages only index {state.AppliedIndex} of {Whole.Last}, but reports that nothing is missing"
            : remains.CanStart ? "reports no damage during the salvage"
            : disk.Changes > changes ? "changes the directory during the salvage"
            : "";
    }

    [GeneratedRegex(@"at offset (\d+): ")]
    private static partial Regex Offset();

    [GeneratedRegex("add it again with an empty data directory|remove the data directory")]
    private static partial Regex Remedy();
}
