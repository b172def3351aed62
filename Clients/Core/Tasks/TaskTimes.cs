using System.Globalization;

namespace Kv.Client.Core.Tasks;

/// <summary>Converts the times of tasks, which are all in UTC.</summary>
internal static class TaskTimes
{
    public static DateTime FromMilliseconds(long time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time).UtcDateTime;

    public static long ToMilliseconds(DateTime time) => new DateTimeOffset(time).ToUnixTimeMilliseconds();

    public static DateTime Earlier(DateTime one, DateTime other) => one < other ? one : other;

    public static DateTime Later(DateTime one, DateTime other) => one > other ? one : other;

    public static string Show(DateTime time) =>
        time.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
