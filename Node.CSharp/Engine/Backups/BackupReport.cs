using System.Text.Json.Serialization;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Times;

namespace Kv.Node.Engine.Backups;

/// <summary>The backup as one member knows it.</summary>
/// <param name="Destination">The destination without credentials.</param>
/// <param name="Backup">The name of the backup (<see cref="BackupIdentity"/>); empty if unknown.</param>
/// <param name="Uploader">The member that uploads, in hexadecimal digits; empty if unknown.</param>
/// <param name="IsUploading">True if this member uploads, and its last upload succeeded.</param>
/// <param name="Index">The last log entry in the backup.</param>
/// <param name="Latest">The latest restorable point in milliseconds since 1970; 0 if there is none.</param>
/// <param name="Problem">Why the log or the snapshots fail; empty if they do not.</param>
/// <param name="Times">Second, first index and term of each <see cref="TimeMark"/>.</param>
/// <param name="Ends">The last index of each mark.</param>
/// <param name="Checked">When the last check ended, in seconds since 1970; 0 if unknown.</param>
/// <param name="Damaged">See <see cref="BackupUpkeep.Damaged"/>.</param>
internal sealed record BackupReport(
    [property: JsonPropertyName("destination")] string Destination,
    [property: JsonPropertyName("backup")] string Backup,
    [property: JsonPropertyName("uploader")] string Uploader,
    [property: JsonPropertyName("uploading")] bool IsUploading,
    [property: JsonPropertyName("index")] ulong Index,
    [property: JsonPropertyName("latest")] long Latest,
    [property: JsonPropertyName("problem")] string Problem,
    [property: JsonPropertyName("times")] ulong[] Times,
    [property: JsonPropertyName("ends")] ulong[] Ends,
    [property: JsonPropertyName("checked")] long Checked = 0,
    [property: JsonPropertyName("damaged")] int Damaged = 0)
{
    public IEnumerable<TimeMark> Marks() => Times.Chunk(3).Where(mark => mark.Length == 3)
        .Zip(Ends, (mark, last) => new TimeMark((long)mark[0], mark[1], last, mark[2]));

    public BackupReport With(List<TimeMark> marks) => this with
    {
        Times = [.. marks.SelectMany(mark => new[] { (ulong)mark.Second, mark.First, mark.LeaderTerm })],
        Ends = [.. marks.Select(mark => mark.Last)],
    };
}

/// <summary>A request for a <see cref="BackupReport"/>.</summary>
/// <param name="After">The wire form of <see cref="TimesAfter"/>.</param>
internal sealed record BackupQuery([property: JsonPropertyName("after")] ulong After)
{
    /// <summary>The request always has an index, so one that no log reaches stands for none.</summary>
    public static BackupQuery WithoutTimes { get; } = new(ulong.MaxValue - 1);

    /// <summary>The sender waits for the next upload; see <see cref="BackupKeeper.Hurry"/>.</summary>
    [JsonPropertyName("urgent")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUrgent { get; init; }

    /// <summary>The index after which the times of entries are needed; null for none.</summary>
    [JsonIgnore]
    public ulong? TimesAfter => After == WithoutTimes.After ? null : After;
}
