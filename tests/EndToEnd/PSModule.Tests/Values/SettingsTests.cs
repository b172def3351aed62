// Tests how the module reads and changes the settings of services.

using System.Collections;
using Kv.PowerShell.Commands;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Remote;

namespace PSModule.Tests.Values;

public sealed class SettingsTests
{
    [Fact]
    public void A_change_replaces_a_whole_list_and_keeps_other_lines() => Assert.Equal(
        "# mine\n# about b\nb: 'it''s' # why\njoin: a,b\n",
        new SettingsText("# mine\njoin:\n- x\n# gone\n- y\n# about b\nb: 'it''s' # why\nc: 1\n").With("join", "a,b").With("b", "it's").With("c", null).ToString());

    [Theory]
    [InlineData("\"name\": a\n")]
    [InlineData("name: >-\n  a\n")]
    [InlineData("---\nname:\n  &own a\n")]
    public void A_setting_is_read_and_replaced_in_each_form_of_YAML(string text)
    {
        var settings = new SettingsText(text + "host: h\n");
        Assert.Equal("a", settings["name"]);
        Assert.Equal(["host", "name"], settings.With("name", "b").Keys);
    }

    [Theory]
    [InlineData("{ name: a, host: h }\n", "Begin a line with each top-level key")]
    [InlineData("host: h\n...\n", "Begin a line with each top-level key")]
    [InlineData("name: a\n host: h\n", "kvnode.yaml, line 2: ")]
    public void A_file_that_a_change_would_damage_is_refused(string text, string why) => Assert.Contains(
        why, Assert.Throws<KvValueException>(() => new SettingsText(text).With("name", "b")).Message);

    [Theory]
    [InlineData("x\nforce-new-cluster: true")]
    [InlineData("C:\\new \"folder\" # 1")]
    [InlineData("[::1]:2480")]
    [InlineData("null")]
    public void A_value_stays_text(string value)
    {
        var settings = new SettingsText(string.Empty).With("key", value);
        Assert.Matches("^key: \".*\"\n$", settings.ToString());
        Assert.Equal(value, settings["key"]);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void Values_of_PowerShell_become_those_of_flags() => Assert.Equal(
        ["true", "90s", "1,x", "4294967296", null],
        SettingChanges.Read(new Hashtable { ["--a"] = true, ["B"] = TimeSpan.FromMinutes(1.5), ["c"] = new object[] { 1, "x" }, ["d"] = 4L << 30, ["e"] = null }).Values);

    [Theory]
    [InlineData("force-new-cluster")]
    [InlineData("Data-Dir")]
    [InlineData("listen-peer-urls")]
    [InlineData("a: 1\nb")]
    public void Settings_that_would_break_the_cluster_are_refused(string key) =>
        Assert.Throws<KvNodeException>(() => SettingChanges.Read(new Hashtable { [key] = "x" }));

    [Theory]
    [InlineData("A.example:2380", "a.example")]
    [InlineData("a:443", "a:443")]
    [InlineData("::1", "[::1]")]
    public void A_host_has_one_spelling(string text, string expected) => Assert.Equal(expected, JoinHost.Parse(text).ToString());

    [Theory]
    [InlineData("..")]
    [InlineData("--snapshot")]
    [InlineData("a/b")]
    [InlineData("a:70000")]
    public void Other_text_is_no_host(string text) => Assert.Throws<KvNodeException>(() => JoinHost.Parse(text));
}
