using System.Collections.Concurrent;
using Kv.Core;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;

namespace Kv.Node.Recording;

/// <summary>Records every input of the Raft loop and its result, as a few bytes in a ring buffer that another thread writes to
/// the disk. Recording a step neither blocks nor allocates. If the writer is too slow, steps are dropped and counted, and the
/// recording resumes with the next checkpoint that fits. No method throws: a failure also leaves a gap.</summary>
internal sealed class Recorder : IDisposable
{
    private const int RingBytes = 1 << 20;

    /// <summary>Maximum size of a segment while no checkpoint is possible, as a multiple of its intended size.</summary>
    private const int SegmentFactorMax = 4;

    /// <summary>Maximum number of log entries in a checkpoint. A state can have more, for example while a member applies its log
    /// after a start; a later one is then used.</summary>
    private const ulong CheckpointEntriesMax = 1 << 18;

    /// <summary>Interval between checks of the wall clock, in microseconds.</summary>
    private const long ClockCheckMicroseconds = 100_000;

    /// <summary>Deviation of the wall clock above which its time is recorded, in microseconds.</summary>
    private const long ClockDriftMax = 50_000;

    /// <summary>Maximum time between reading both clocks for their times to match, in microseconds.</summary>
    private const long MomentMicroseconds = 500;

    /// <summary>Maximum number of attempts to read both clocks, because the thread may be interrupted in between.</summary>
    private const int ReadsMax = 5;

    private readonly TimeProvider _clock;
    private readonly RecordRing _ring = new(RingBytes);
    private readonly ConcurrentQueue<RaftState> _states = new();
    private readonly ConcurrentQueue<Note> _notes = new();
    private readonly FieldWriter _record = new(4_096);
    private readonly RecordingFiles _files;
    private readonly FaultBarrier _barrier;
    private readonly long _start;
    private long? _failedAt;
    private Note? _members;
    private ulong _step;
    private ulong _lost;
    private bool _isOpen;
    private long _segmentBytes;
    private long _now;
    private long _last;
    private long _clockCheckedAt;
    private long _wallStart;
    private long _wallStartAt;

    public Recorder(RecordingFiles files, RecordingIdentity identity, TimeProvider clock, ILogger logger, FaultBarrier barrier)
    {
        (_files, _clock, _barrier) = (files, clock, barrier);
        _start = clock.GetTimestamp();
        Writer = new RecordingWriter(_ring, _states, files, identity, clock, logger, barrier);
    }

    /// <summary>Writes the records on another thread.</summary>
    public RecordingWriter Writer { get; }

    /// <summary>Called at the start of each iteration of the loop. Records everything except steps.</summary>
    /// <param name="state">The state before the first step of the iteration.</param>
    public void BeginIteration(RaftState state)
    {
        try
        {
            if (!_isOpen || _segmentBytes >= _files.SegmentBytes || Writer.TakeCheckpointRequest())
            {
                PutCheckpoint(state);
            }
            else if (_last - _clockCheckedAt >= ClockCheckMicroseconds)
            {
                CheckWallClock();
            }

            PutNotes();
        }
        catch (Exception fault)
        {
            // The next note may be the cause.
            _notes.TryDequeue(out _);
            Suspend(fault);
        }
    }

    /// <param name="state">The state after the step.</param>
    /// <param name="output">The output, before it is processed.</param>
    public void Stepped(Input input, RaftState state, StepOutput output)
    {
        try
        {
            _step++;
            if (_isOpen)
            {
                Start(RecordKind.Step);
                _record.Fixed32(Fingerprint.Of(state, output));
                RecordingCodec.WriteInput(input, _record);
                Put();
            }
            else
            {
                _lost++;
            }
        }
        catch (Exception fault)
        {
            _lost++;
            Suspend(fault);
        }
    }

    /// <summary>Records a step that failed.</summary>
    public void Failed(Input input, Exception fault) => _barrier.Run(() =>
    {
        _step++;
        if (_isOpen)
        {
            Start(RecordKind.Failure);
            _record.Text(fault.Message);
            RecordingCodec.WriteInput(input, _record);
            Put();
            Writer.Signal.Set();
        }
    });

    /// <summary>Records an event of the host. Thread-safe.</summary>
    public void Note(NoteKind kind, string text = "", params ulong[] numbers) =>
        _barrier.Run(() => _notes.Enqueue(new Note(WallClock(), kind, numbers, text)));

    /// <inheritdoc cref="RecordingWriter.Wake"/>
    public void WakeWriter() => _barrier.Run(Writer.Wake);

    /// <summary>Records the last events after the loop has ended.</summary>
    public void Finish() => _barrier.Run(() =>
    {
        PutNotes();
        Writer.Signal.Set();
    });

    public void Dispose() => _barrier.Run(() =>
    {
        Writer.Dispose();
        _files.Dispose();
    });

    private void Suspend(Exception fault)
    {
        (_isOpen, _failedAt) = (false, _clock.GetTimestamp());
        _barrier.Report(fault);
    }

    /// <summary>Starts a record that contains a time.</summary>
    private void Start(RecordKind kind)
    {
        UpdateTime();
        _record.Clear();
        _record.Byte((byte)kind);
        _record.Varint((ulong)(_now - _last));
    }

    private void Put()
    {
        if (!_ring.TryPut(_record.Written))
        {
            (_isOpen, _lost) = (false, 1);
            Writer.Signal.Set();
            return;
        }

        _last = _now;
        _segmentBytes += _record.Length;
        if (_ring.Waiting > _ring.Capacity / 2)
        {
            Writer.Signal.Set();
        }
    }

    private void PutNotes()
    {
        while (_notes.TryPeek(out var note) && TryPut(note))
        {
            _notes.TryDequeue(out _);
            if (note.Kind == NoteKind.Members)
            {
                _members = note;
            }
        }
    }

    private bool TryPut(Note note)
    {
        _record.Clear();
        _record.Byte((byte)RecordKind.Note);
        _record.Varint((ulong)note.Time);
        _record.Byte((byte)note.Kind);
        _record.Varint((ulong)note.Numbers.Length);
        foreach (var number in note.Numbers)
        {
            _record.Varint(number);
        }

        _record.Text(note.Text);
        return _ring.TryPut(_record.Written);
    }

    /// <summary>Records a checkpoint, unless the state is too large or there is too little space for further records.</summary>
    private void PutCheckpoint(RaftState state)
    {
        // A failure at every step would otherwise replace the whole recording with checkpoints.
        if (_failedAt is { } failedAt && _clock.GetElapsedTime(failedAt) < RecordingWriter.RetryPause)
        {
            return;
        }

        var status = state.Status;
        if (status.LastIndex + 1 - status.FirstIndex > CheckpointEntriesMax || _ring.Waiting > _ring.Capacity / 2)
        {
            _isOpen &= _segmentBytes < SegmentFactorMax * _files.SegmentBytes;
            return;
        }

        if (!_isOpen && _lost > 0)
        {
            Start(RecordKind.Gap);
            _record.Varint(_lost);
            _ring.TryPut(_record.Written);
        }

        _wallStart = ReadClocks();
        (_wallStartAt, _clockCheckedAt, _last) = (_now, _now, _now);
        _states.Enqueue(state);
        _record.Clear();
        _record.Byte((byte)RecordKind.Checkpoint);
        _record.Varint((ulong)_wallStart);
        _record.Varint(_step);
        _ring.TryPut(_record.Written);
        (_isOpen, _lost, _segmentBytes) = (true, 0, 0);
        if (_members is not null)
        {
            TryPut(_members);
        }
    }

    private void CheckWallClock()
    {
        var wall = ReadClocks();
        _clockCheckedAt = _now;
        if (Math.Abs(wall - _wallStart - (_now - _wallStartAt)) > ClockDriftMax)
        {
            (_wallStart, _wallStartAt) = (wall, _now);
            Start(RecordKind.Clock);
            _record.Varint((ulong)(wall + _now - _wallStartAt));
            Put();
        }
    }

    /// <summary>Updates the time, and returns the wall clock time of the same moment in microseconds since 1970.</summary>
    private long ReadClocks()
    {
        for (var read = 1; ; read++)
        {
            var wall = WallClock();
            UpdateTime();
            if (read == ReadsMax || WallClock() - wall is >= 0 and <= MomentMicroseconds)
            {
                return wall;
            }
        }
    }

    private void UpdateTime() => _now = _clock.GetElapsedTime(_start).Ticks / TimeSpan.TicksPerMicrosecond;

    private long WallClock() => (_clock.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
}
