// Finds the durations among all parameters by their types and names. A function with the same type and attributes shows the value
// that PowerShell binds, so no cmdlet runs.

using System.Management.Automation;
using System.Text.RegularExpressions;
using Kv.PowerShell.Commands;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Values;

public sealed partial class DurationTests : IDisposable
{
    private readonly Shell _shell = new();

    private static IEnumerable<ParameterMetadata> Durations =>
        from command in Commands.Imported
        from parameter in command.Value.Parameters.Values
        let type = Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType
        where type == typeof(TimeSpan) || (type.IsPrimitive && DurationName().IsMatch(parameter.Name))
        group parameter by (Commands.Types[command.Key].GetProperty(parameter.Name)!.DeclaringType, parameter.Name) into inherited
        select inherited.First();

    public void Dispose() => _shell.Dispose();

    [Theory]
    [InlineData("30s", 30)]
    [InlineData("5m", 300)]
    [InlineData("2h", 7200)]
    [InlineData("7d", 604800)]
    [InlineData("'7d'", 604800)]
    [InlineData("1.1h", 3960)]
    [InlineData("1m30s", 90)]
    [InlineData("2000ms", 2)]
    [InlineData("00:05:00", 300)]
    [InlineData("([timespan]::FromDays(2))", 172800)]
    public void Every_duration_accepts_units(string typed, int seconds)
    {
        Assert.Contains(Durations, static p => p.Name == "TimeoutSec");
        Assert.All(Durations, parameter =>
        {
            var result = Bind(parameter, typed);
            var unit = parameter.Name.EndsWith("Day", StringComparison.Ordinal) ? 86400 : 1;
            if (seconds % unit != 0)
            {
                Assert.Contains("whole number of days", Assert.Single(result.Errors).ToString());
            }
            else
            {
                Assert.Equal((parameter.Name, seconds / unit), (parameter.Name, Number(result)));
            }
        });
    }

    [Theory]
    [InlineData("16")]
    [InlineData("'16'")]
    [InlineData("0x10")]
    [InlineData("([decimal]16)")]
    [InlineData("([uint64]16)")]
    public void A_number_has_the_unit_of_the_parameter(string typed) =>
        Assert.All(Durations, parameter => Assert.Equal(16, Number(Bind(parameter, typed))));

    /// <summary>PowerShell parses 1y and 500us as integers with a type suffix.</summary>
    [Theory]
    [InlineData("2w")]
    [InlineData("1y")]
    [InlineData("'1y'")]
    [InlineData("500us")]
    public void Other_units_are_refused(string typed) =>
        Assert.All(Durations, parameter =>
        {
            var result = Bind(parameter, typed);
            if (parameter.Attributes.OfType<CheckedByCmdletAttribute>().Any())
            {
                // The cmdlet refuses this placeholder.
                Assert.True(Number(result) < 0);
            }
            else
            {
                Assert.Contains("is not a duration", Assert.Single(result.Errors).ToString());
            }
        });

    private static double Number(ShellResult result) =>
        result.WithoutErrors().Single<object>() is TimeSpan time ? time.TotalSeconds : result.Single<int>();

    private ShellResult Bind(ParameterMetadata parameter, string typed) => _shell.Run(
        $$"""
        function Get-Bound { [CmdletBinding()] param() dynamicparam { $a } end { $PSBoundParameters.Time } }
        Get-Bound -Time {{typed}}
        """,
        new RuntimeDefinedParameterDictionary
        {
            ["Time"] = new("Time", parameter.ParameterType, [new ParameterAttribute(), .. parameter.Attributes.Where(static a => a is not ParameterAttribute)]),
        });

    [GeneratedRegex("(Sec|Second|Minute|Hour|Day)s?$|Time|Duration|Interval|Delay|Wait")]
    private static partial Regex DurationName();
}
