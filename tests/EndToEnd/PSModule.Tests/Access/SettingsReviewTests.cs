using Kv.Client.Core.Messages;
using Kv.Client.Core.Security;

namespace PSModule.Tests.Access;

public sealed class SettingsReviewTests
{
    [Theory]
    [InlineData("cors", false, "", "", "")]
    [InlineData("cors", false, "none", "none", "none: a b")]
    [InlineData("cors", false, "none", "", "none: a differs; : b differs")]
    [InlineData("audit-log", true, "/a", "C:/b", "/a: a; C:/b: b")]
    [InlineData("audit-log", true, "/a", "", "/a: a differs; : b differs")]
    [InlineData("listen-peer-urls", true, "https://a", "https://b", "https://a: a; https://b: b")]
    [InlineData(
        "listen-peer-urls", true, "https://a", "http://b", "https://a: a differs; http://b: b differs")]
    public void Members_disagree_unless_only_their_names_and_paths_differ(
        string name, bool isIndividual, string first, string second, string expected)
    {
        var settings = SettingsReview.Compare([("a", Of(first)), ("b", Of(second))]);

        Assert.Equal(expected, string.Join("; ", settings.Select(one =>
            $"{one.Value}: {string.Join(' ', one.Members)}{(one.IsInconsistent ? " differs" : "")}")));

        MemberSetting[] Of(string value) =>
            [new() { Name = name, Value = value, IsIndividual = isIndividual }];
    }
}
