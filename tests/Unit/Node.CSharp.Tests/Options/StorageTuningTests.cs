using Kv.Node.Options;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;
using Xunit;

namespace Kv.Node.Tests.Options;

public sealed class StorageTuningTests
{
    [Fact]
    public void Each_flag_reaches_its_setting()
    {
        var tuning = Load(
            smallFiles: "0", "--wal-segment-bytes=2M", "--wal-catchup-store-bytes=3M", "--wal-catchup-window-bytes=4M", "--wal-replay-bytes=5M",
            "--value-file-bytes=6M", "--value-memory-bytes=7M", "--value-batch-bytes=9M", "--value-waste-bytes=10M", "--value-release-interval=1m");
        var (wal, values) = (WalOptions.Of(tuning), ValueOptions.Of(tuning));

        long[] sizes =
        [
            wal.SegmentBytes, wal.CatchUpStoreBytes, wal.CatchUpWindowBytes, values.ReplayBytes,
            values.FileBytes, values.FreshBytes, values.StepBytes, values.WasteBytes,
        ];
        Assert.Equal([2, 3, 4, 5, 6, 7, 9, 10], sizes.Select(size => size >> 20));
        Assert.Equal(TimeSpan.FromMinutes(1), values.ReleaseInterval);
    }

    [Fact]
    public void The_variable_for_small_files_changes_only_the_defaults()
    {
        Assert.Equal(StorageTuning.Default, Load(smallFiles: "0"));
        Assert.Equal(StorageTuning.Small with { SegmentBytes = 4 << 20 }, Load(smallFiles: "1", "--wal-segment-bytes=4M"));
    }

    [Theory]
    [InlineData("--wal-segment-bytes", "64")]
    [InlineData("--wal-segment-bytes", "2G")]
    [InlineData("--wal-catchup-window-bytes", "0")]
    [InlineData("--value-batch-bytes", "256M")]
    [InlineData("--value-release-interval", "0s")]
    public void A_value_out_of_range_is_rejected(string flag, string value) => Assert.Contains(
        $"for {flag}: expected", Assert.Throws<OptionsException>(() => Load(smallFiles: "0", flag, value)).Message, StringComparison.Ordinal);

    private static StorageTuning Load(string smallFiles, params string[] flags) =>
        OptionsLoader.Load(flags, new Dictionary<string, string> { ["KVNODE_SMALL_FILES"] = smallFiles }).Options.Tuning;
}
