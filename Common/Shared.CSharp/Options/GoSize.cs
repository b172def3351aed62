using System.Globalization;

namespace Kv.Common.Options;

/// <summary>Formats sizes like etcd's tools: in decimal units, with one decimal place below ten.</summary>
internal static class GoSize
{
    private static readonly string[] Units = ["B", "kB", "MB", "GB", "TB", "PB", "EB"];

    public static string Show(long bytes)
    {
        double size = bytes;
        var unit = 0;
        for (; size >= 1000 && unit < Units.Length - 1; unit++)
        {
            size /= 1000;
        }

        size = Math.Floor((size * 10) + 0.5) / 10;
        size = size < 10 ? size : Math.Round(size, MidpointRounding.ToEven);
        return string.Create(CultureInfo.InvariantCulture, $"{(unit > 0 && size < 10 ? $"{size:0.0}" : $"{size:0}")} {Units[unit]}");
    }
}
