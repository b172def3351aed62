// One member's Raft state machine and recorder, both driven by a test.
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Recording;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Kv.Node.Doubles;

internal sealed class RecordedMember : IDisposable
{
    public const string Directory = "/data/member/recorder";

    private static readonly NodeMetrics Metrics = new();

    private readonly StepOutput _output = new();
    private readonly Effects _effects = new();

    /// <param name="voters">The members, including this one, which is 1.</param>
    /// <param name="bytesMax">Maximum size of the recording.</param>
    /// <param name="disk">The disk of the previous run, if there was one.</param>
    /// <param name="logger">Receives the recorder's log messages.</param>
    public RecordedMember(
        ulong[]? voters = null, long bytesMax = 64 << 20, FaultDisk? disk = null, ILogger? logger = null)
    {
        Disk = disk ?? new FaultDisk();
        State = RaftMachine.Restore(
            new RaftOptions(1, 10, 1, 5), default, new SnapshotMark(0, 0, Configuration.OfVoters(voters ?? [1])), []);
        var identity = new RecordingIdentity(1, 77, (ulong)Random.Shared.NextInt64(), 100, RecordingIdentity.ThisRelease);
        logger ??= NullLogger.Instance;
        Recorder = new Recorder(
            new RecordingFiles(Disk, Directory, bytesMax), identity, Clock, logger, new FaultBarrier("recorder", Metrics, Clock, logger));
    }

    public FaultDisk Disk { get; }

    public JumpingClock Clock { get; } = new();

    public Recorder Recorder { get; }

    public RaftState State { get; private set; }

    public int Steps { get; private set; }

    /// <summary>The segments' paths, oldest first.</summary>
    public string[] Segments => Disk.Paths();

    public long Bytes => Segments.Sum(path => (long)Disk.Content(path).Length);

    /// <summary>Runs one step and executes its effects, including writes and their reports.</summary>
    public void Step(Input input)
    {
        StepOnce(input);
        while (_effects.Next() is { } report)
        {
            StepOnce(report);
        }
    }

    /// <summary>Makes the member leader, and proposes this number of batches of commands.</summary>
    public void Work(int batches, int commands = 3)
    {
        if (State.Status.Role != Role.Leader)
        {
            Step(Input.CampaignRequested);
        }

        for (var i = 0; i < batches; i++)
        {
            Clock.Pass(TimeSpan.FromMilliseconds(1));
            Step(Input.NewProposed([.. Enumerable.Range(0, commands).Select(n => (ReadOnlyMemory<byte>)new byte[10 + ((i + n) % 50)])]));
        }
    }

    public void Write() => Recorder.Writer.RunOnce();

    /// <summary>Replays the recording.</summary>
    public List<Replayed> Replay() => [.. new Replayer().Run(new RecordingReader(Disk, Directory).Read())];

    public List<ReplayLine> ReplayLines() => [.. new ReplayDescriber().Lines(new Replayer().Run(new RecordingReader(Disk, Directory).Read()))];

    public void Dispose()
    {
        Recorder.Finish();
        Write();
        Recorder.Dispose();
    }

    private void StepOnce(Input input)
    {
        Recorder.BeginIteration(State);
        State = RaftMachine.Step(State, input, _output);
        Recorder.Stepped(input, State, _output);
        Steps++;
        _output.Drain(_effects);
    }

    /// <summary>A host that writes and applies immediately.</summary>
    private sealed class Effects : IEffectSink
    {
        private readonly Queue<Input> _reports = new();

        public Input? Next() => _reports.TryDequeue(out var report) ? report : null;

        public void Persist(PersistBatch batch) => _reports.Enqueue(Input.NewPersisted(batch.Sequence));

        public void Apply(Entry[] entries) => _reports.Enqueue(Input.NewApplied(entries[^1].Index));

        public void Send(Message message)
        {
            // There are no other members.
        }

        public void ReleaseRead(ulong context, ulong index) => Send(null!);

        public void RefuseRead(ulong context, Refusal reason) => Send(null!);

        public void RefuseProposals(ReadOnlyMemory<byte>[] payloads, Refusal reason) => Send(null!);

        public void RefuseConfiguration(ConfigurationChange change, Refusal reason) => Send(null!);

        public void SendSnapshot(ulong peer, ulong term) => Send(null!);

        public void RestoreSnapshot(SnapshotMark mark) => Send(null!);

        public void LeadershipChanged(Role role, ulong term, ulong leader) => Send(null!);

        public void ConfigurationChanged(Configuration configuration) => Send(null!);
    }
}
