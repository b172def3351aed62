// The text of a value must not depend on the culture, and must parse back to the same value.

using System.Globalization;
using Kv.Client.Core.Text;
using Kv.PowerShell.Values;

namespace PSModule.Tests.Values;

public sealed class KvValueTests
{
    public static TheoryData<object, string> Values => new()
    {
        { 0.1 + 0.2, "0.30000000000000004" },
        { 1.50m, "1.50" },
        { -3, "-3" },
        { true, "true" },
        { DayOfWeek.Friday, "Friday" },
        { new DateTime(2026, 1, 2, 3, 4, 5, 6, DateTimeKind.Utc), "2026-01-02T03:04:05.0060000Z" },
        { new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.FromHours(1)), "2026-01-02T03:04:05.0000000+01:00" },
        { TimeSpan.FromSeconds(1.5), "00:00:01.5000000" },
        { new Uri("http://h/a%20b"), "http://h/a%20b" },
        { new Version(1, 2), "1.2" },
    };

    [Theory]
    [MemberData(nameof(Values))]
    public void A_value_has_one_text(object value, string text)
    {
        var before = CultureInfo.CurrentCulture;
        var comma = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        comma.NumberFormat.NumberDecimalSeparator = ",";
        comma.DateTimeFormat.DateSeparator = ".";
        CultureInfo.CurrentCulture = comma;
        try
        {
            Assert.Equal(text, KvText.Decode(KvValue.Write(value, false, 0)));
            Assert.Equal(text, KvText.Decode(KvValue.Write(new System.Management.Automation.PSObject(value), false, 0)));
        }
        finally
        {
            CultureInfo.CurrentCulture = before;
        }
    }
}
