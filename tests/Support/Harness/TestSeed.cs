using System.Globalization;

namespace Harness;

/// <summary>The seed for a test's random choices. It is fixed, unless TEST_SEED is set.</summary>
internal static class TestSeed
{
    public static int Value { get; } = Environment.GetEnvironmentVariable("TEST_SEED") is { Length: > 0 } text
        ? int.Parse(text, CultureInfo.InvariantCulture)
        : 1;
}
