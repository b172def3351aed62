using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Kv.Node.Recording;

/// <summary>Writes lines as text or JSON.</summary>
internal abstract class ReplayWriter
{
    /// <summary>Formats a time like the log.</summary>
    public static string Show(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    public abstract void Write(string member, ReplayLine line);

    /// <summary>Reports the end of the replay.</summary>
    public abstract void End(long steps, bool isDamaged);
}

/// <summary>Human-readable text, with times as in the log.</summary>
/// <param name="isOfSeveral">True to start each line with the member's name.</param>
internal sealed class TextReplayWriter(TextWriter output, bool isOfSeveral) : ReplayWriter
{
    public override void Write(string member, ReplayLine line) => output.WriteLine(string.Create(
        CultureInfo.InvariantCulture,
        $"{Show(line.Time)} {(isOfSeveral ? member + " " : "")}term {line.Term} {line.Kind + ":",-11} {line.Text.ReplaceLineEndings("\n    ")}"));

    public override void End(long steps, bool isDamaged) => output.WriteLine(string.Create(
        CultureInfo.InvariantCulture,
        $"replayed {steps} steps, all with the same result as on the node{(isDamaged ? ", but part of the recording cannot be read (see above)" : "")}"));
}

/// <summary>JSON for other programs.</summary>
internal sealed class JsonReplayWriter(TextWriter output) : ReplayWriter
{
    private static readonly JsonSerializerOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public override void Write(string member, ReplayLine line) => WriteLine(new()
    {
        ["time"] = Show(line.Time),
        ["member"] = member,
        ["term"] = line.Term,
        ["step"] = line.Step,
        ["kind"] = line.Kind,
        ["text"] = line.Text,
        ["file"] = line.Place.File,
        ["offset"] = line.Place.Offset,
    });

    public override void End(long steps, bool isDamaged) => WriteLine(new() { ["kind"] = "end", ["steps"] = steps, ["damaged"] = isDamaged });

    private void WriteLine(JsonObject json) => output.WriteLine(json.ToJsonString(Options));
}
