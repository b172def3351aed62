using Kv.Client.Core.Text;

namespace Kv.Client.Settings;

/// <summary>The content of a cache before its encryption.</summary>
/// <param name="Saved">When the settings were known to be current.</param>
internal sealed record CacheContent(LoadedSettings Settings, DateTimeOffset Saved)
{
    public static CacheContent Parse(byte[] bytes)
    {
        using var input = new BinaryReader(new MemoryStream(bytes));
        var saved = DateTimeOffset.FromUnixTimeMilliseconds(input.ReadInt64());
        var (revision, empty) = (input.ReadInt64(), Text());
        List<LoadedSetting> items = [];
        while (input.BaseStream.Position < bytes.Length)
        {
            items.Add(new(Text()!, Text()!, Bytes()!, Text(), input.ReadInt64()));
        }

        return new(new(revision, items, empty), saved);

        byte[]? Bytes() => input.ReadInt32() is >= 0 and var length ? input.ReadBytes(length) : null;

        string? Text() => Bytes() is { } text ? KvText.Decode(text) : null;
    }

    public byte[] ToBytes()
    {
        using var buffer = new MemoryStream();
        using var output = new BinaryWriter(buffer);
        output.Write(Saved.ToUnixTimeMilliseconds());
        output.Write(Settings.Revision);
        Text(Settings.EmptyPrefix);
        foreach (var item in Settings.Items)
        {
            Text(item.Prefix);
            Text(item.Name);
            Bytes(item.Value);
            Text(item.SecretType);
            output.Write(item.ModRevision);
        }

        return buffer.ToArray();

        void Bytes(byte[]? bytes)
        {
            output.Write(bytes?.Length ?? -1);
            output.Write(bytes ?? []);
        }

        void Text(string? text) => Bytes(text is null ? null : KvText.Encode(text));
    }

    /// <summary>Returns a text such as "revision 7, which was current 12 min ago".</summary>
    public string Describe(DateTimeOffset now)
    {
        var age = (now - Saved) switch
        {
            { TotalMinutes: < 2 } time => $"{Math.Max(time.TotalSeconds, 0):0} s",
            { TotalHours: < 2 } time => $"{time.TotalMinutes:0} min",
            { TotalDays: < 2 } time => $"{time.TotalHours:0} h",
            var time => $"{time.TotalDays:0} days",
        };
        return $"revision {Settings.Revision}, which was current {age} ago";
    }
}
