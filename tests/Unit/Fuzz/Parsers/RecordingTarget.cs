using System.Buffers.Binary;
using Kv.Core;
using Kv.Core.Raft;
using Kv.Node.Recording;

namespace Fuzz.Parsers;

/// <summary>A segment of a recording. A replay must report something and end for any content.</summary>
internal sealed class RecordingTarget() : Target("recording")
{
    private const string Path = RecordedMember.Directory + "/0000000000000001.rec";

    public override int QuickInputs => 400;

    /// <summary>Recordings contain only the lengths of commands, so a few bytes may represent a gigabyte.</summary>
    public override long AllocatedMax => 3L << 30;

    public override IEnumerable<byte[]> Corpus()
    {
        using (var alone = new RecordedMember())
        {
            alone.Recorder.Note(NoteKind.Members, "a", 1);
            alone.Work(6);
            alone.Write();
            yield return Bytes(alone);
        }

        using var one = new RecordedMember([1, 2, 3]);
        one.Step(Input.Tick);
        one.Step(Input.CampaignRequested);
        one.Step(Input.NewReceived(new Message(2, 1, one.State.Status.Term, MessageBody.NewVoteResponse(true))));
        one.Step(Input.NewReceived(new Message(3, 1, 9, MessageBody.NewHeartbeat(0, 0))));
        one.Write();
        yield return Bytes(one);
    }

    public override byte[] Repair(byte[] input)
    {
        byte[] repaired = [.. input];
        for (var at = RecordingFormat.Magic.Length; repaired.Length - at >= RecordingFormat.BlockHeaderBytes;)
        {
            var payload = repaired.AsSpan(at + RecordingFormat.BlockHeaderBytes);
            var length = BinaryPrimitives.ReadUInt32LittleEndian(repaired.AsSpan(at));
            if (length > payload.Length)
            {
                break;
            }

            var crc = Crc32C.Append(Crc32C.Append(0, repaired.AsSpan(at, 4)), payload[..(int)length]);
            BinaryPrimitives.WriteUInt32LittleEndian(repaired.AsSpan(at + 4), crc);
            at += RecordingFormat.BlockHeaderBytes + (int)length;
        }

        return repaired;
    }

    public override Answer Run(byte[] input)
    {
        var disk = new MemoryDisk();
        disk.Put(Path, input);
        var story = new MemberReplay(new RecordingReader(disk, RecordedMember.Directory));
        var lines = MemberReplay.Together([story]).Select(told => told.Line).ToArray();
        OracleException.Require(lines.All(line => line.Text.Length > 0), "a line is empty");
        return Array.Find(lines, line => line.Kind is "damage" or "divergence") is { } refusal
            ? Answer.Refused(refusal.Text)
            : Answer.Accepted($"{lines.Length}");
    }

    private static byte[] Bytes(RecordedMember member) => member.Disk.Content(member.Segments.Single()).ToArray();
}
