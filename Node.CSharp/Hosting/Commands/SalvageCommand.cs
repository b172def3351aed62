using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Kv.Common.Recovery;
using Kv.Core.Apply;
using Kv.Core.Rules;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Times;
using Kv.Node.Storage.Values;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode salvage</c>: recovers data from a damaged data directory. Some acknowledged writes may be missing, so the
/// member starts a new cluster, and members of the old one cannot mistake it for the old member.</summary>
internal sealed class SalvageCommand
{
    public const string Name = "salvage";

    private const string Summary = """
        Recovers data from a damaged node, for example one with a truncated log or lost value files.
        DIR is the node's data directory. The latest state that can be recovered becomes a new
        cluster with one member, and the damaged files are kept. In a cluster of several members, remove
        the damaged one and add it again instead; the others have all data.
        """;

    private readonly PhysicalDisk _disk = new();
    private readonly DataKeyFlags _dataKeys = new();
    private NodeOptions _options = new();
    private bool _isForced;
    private long? _bump;

    private SalvageCommand()
    {
    }

    /// <exception cref="OptionsException">The arguments are invalid.</exception>
    /// <exception cref="DataDirectoryException">The directory is not damaged or cannot be recovered, or its node is
    /// running.</exception>
    /// <exception cref="StorageException">The disk failed.</exception>
    public static int Run(IReadOnlyList<string> arguments)
    {
        var command = new SalvageCommand();
        var syntax = command.Syntax();
        if (syntax.Parse(arguments) is not { } directory)
        {
            System.Console.Out.Write(syntax.Render());
            return 0;
        }

        command._options = command._options with { DataDir = Path.GetFullPath(directory) };
        command.Salvage();
        return 0;
    }

    private CommandSyntax Syntax() => new(Name, Summary,
    [
        MemberDirectory.WalDirFlag(path => _options = _options with { WalDir = path }),
        new CommandFlag("force-new-cluster", "", "The other members are permanently lost: continue with only this one.",
            text => _isForced = FlagValue.Boolean(text)),
        .. _dataKeys.Flags,
        new CommandFlag("bump-revision", "N", "Increase the revision by N, and also accept undamaged data.",
            text => _bump = FlagValue.Integer(text, 1, RestoreCommand.BumpMax)),
    ])
    {
        Operand = "dir",
    };

    private void Salvage()
    {
        using var directoryLock = MemberDirectory.Lock(_disk, _options);
        if (SalvagedDirectory.IsInterrupted(_disk, _options))
        {
            Finish();
            return;
        }

        var salvaged = SalvagedMember.Read(_disk, _options)
            ?? throw new DataDirectoryException(
                $"nothing can be recovered: {_options.DataDir} has no readable snapshot; restore a backup with \"kvnode snapshot restore\"");
        if (salvaged.CanStart && _bump is null && HasDataKeys(salvaged.State))
        {
            throw new DataDirectoryException($"{_options.DataDir} is not damaged: start the node");
        }

        foreach (var damage in salvaged.Damage)
        {
            System.Console.Out.WriteLine($"Damaged: {damage}");
        }

        var own = FindOwn(salvaged);
        // Clients may have seen the revisions of lost writes.
        var isComplete = salvaged.IsWhole && !MembershipRules.MayLackWrites(salvaged.State.Members, own.Id);
        var bump = RevisionBump.Of(salvaged.State.Revision, DateTimeOffset.UtcNow);
        var skipped = _bump ?? (isComplete ? 0 : bump);
        if (skipped > StateImport.RevisionMax - salvaged.State.Revision)
        {
            throw new OptionsException("the revision would be too large: specify a lower --bump-revision");
        }

        var clusterId = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var keys = _dataKeys.Read() with { InSource = DataKeyFiles.ReadOwn(_options) };
        var keyed = keys.Unlock(
            salvaged.State.InNewCluster(clusterId, [own], skipped), _options.DataDir, BackupSource.Warn);
        var state = keyed.State;
        DataKeyFiles.Store(_disk, _options, state, keyed.Keys);
        SalvagedDirectory.Write(_disk, _options, new ClusterIdentity(clusterId, own.Id, [own]), state);
        System.Console.Out.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"Saved: revision {salvaged.Values.Revision} with {state.KeyCount} keys and {state.LeaseCount} leases."));
        ReportLosses(salvaged.Values);
        var whole = keyed.Lost.Length == 0 ? "Nothing is missing." : "Only values of secrets are missing.";
        System.Console.Out.WriteLine(salvaged.IsWhole ? whole : DescribeLoss(salvaged, state));
        Finish();
    }

    private bool HasDataKeys(StoreState state) =>
        !DataKeyFiles.IsDamaged(_disk, _options) && new DataKeyRing(_disk, _options).MissingFor(state) is [];

    private static void ReportLosses(SalvagedValues values)
    {
        values.LostKeys.ForEach(key => System.Console.Out.WriteLine($"Lost key: {KeyNames.Quote(key)}"));
        values.Guesses.ForEach(guess => System.Console.Out.WriteLine(
            $"Uncertain: a transaction after revision {guess.Revision} compared a lost value of "
            + $"{KeyNames.Quote(guess.Key)}; check the writes since then."));
    }

    /// <summary>Keys can contain any bytes, including control sequences for the terminal.</summary>
    private string DescribeLoss(SalvagedMember salvaged, StoreState state)
    {
        var (saved, lostKeys) = (salvaged.Values.Revision, salvaged.Values.LostKeys.Count);
        var missing = salvaged.HasAllEntries ? $"Missing: {lostKeys} keys and {salvaged.Values.LostCount - lostKeys} earlier values."
            : TimesFile.ReadNewest(_disk, DataDirectory.Times(_options)) is { } newest
                && newest.Revision > saved
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"Missing: revisions {saved + 1} to {newest.Revision}, and writes after {DateTimeOffset.FromUnixTimeMilliseconds(newest.Time):yyyy-MM-dd HH:mm:ss} UTC, if there were any.")
            : string.Create(CultureInfo.InvariantCulture, $"Writes after revision {saved} may be missing.");
        var security = state.Auth.IsEnabled || salvaged.HasAllEntries ? "" : "\nAuthentication is disabled. If it was enabled before, enable it again.";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{missing}\nThe next revision is {state.Revision + 1}, and older ones are compacted, so clients that saw lost writes must read everything again.{security}");
    }

    private void Finish()
    {
        var kept = SalvagedDirectory.Replace(_disk, _options);
        string[] directories = [DataDirectory.Snapshots(_options), DataDirectory.Log(_options)];
        string[] files = [DataDirectory.DataKeys(_options), DataDirectory.Format(_options)];
        MemberDirectory.GiveToOwner(
            [.. kept, .. directories.SelectMany(Directory.GetFiles), .. files.Where(File.Exists)]);
        System.Console.Out.WriteLine(
            $"The damaged files are in {string.Join(" and ", kept)}. Delete them when you are sure that you do not need them.\n"
            + "Start the node with its usual settings.");
    }

    /// <summary>Returns this member's entry in the member list of its cluster.</summary>
    private Member FindOwn(SalvagedMember salvaged)
    {
        var members = salvaged.State.Members;
        if (members.Count > 1 && !_isForced)
        {
            throw new DataDirectoryException(
                $"this is one of {members.Count} members ({string.Join(", ", members.Select(member => member.Name))}), and nothing was changed. "
                + "The others have all data: run \"kvctl member remove\" and \"kvctl member add\" there, and start this member with an empty "
                + "data directory and --initial-cluster-state=existing. Only if the others are permanently lost, repeat this command with "
                + "--force-new-cluster");
        }

        var own = members.FirstOrDefault(member => member.Id == salvaged.MemberId)
            ?? (members.Count == 1 && salvaged.MemberId == 0 ? members[0] : null)
            ?? throw new DataDirectoryException(
                $"{_options.DataDir} does not identify its member, or that member was removed from its cluster; use the directory of another "
                + "member, or a snapshot");
        return new Member(own.Id, own.Name, own.PeerUrls, own.ClientUrls, isLearner: false);
    }
}
