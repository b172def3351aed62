using System.Globalization;

namespace Harness;

/// <summary>A yearly schedule whose occurrence was a minute ago. A new task runs that occurrence, and no
/// other becomes due during a test.</summary>
public sealed class RecentSchedule
{
    private readonly DateTime _time = DateTime.UtcNow.AddMinutes(-1);

    public string Cron => _time.ToString("m H d M '*'", CultureInfo.InvariantCulture);

    /// <summary>The occurrence, as kvctl prints it.</summary>
    public string Occurrence => _time.ToString("yyyy-MM-dd'T'HH:mm':00Z'", CultureInfo.InvariantCulture);
}
