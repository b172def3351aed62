using Xunit;

namespace Kv.ClientSimulation;

/// <summary>The layers are written in the notation of <see cref="Layers"/>.</summary>
public sealed class SettingRulesTests
{
    [Theory]
    [InlineData("a=1 b=1", "a=2 c=2", "a=2 b=1 c=2")]
    [InlineData("a{} a/b=1", "a{} a/c=2", "a/b=1 a/c=2")]
    [InlineData("a{} a/b=1 ab=1", "a=2", "a=2 ab=1")]
    [InlineData("a=1", "a/b=2", "a/b=2")]
    [InlineData("a=1", "a{}", "")]
    [InlineData("a{} a/b=1 c=1", "a!", "c=1")]
    [InlineData("l[] l/0=1 l/1=1", "l[] l/0=2", "l/0=2")]
    [InlineData("l[] l/0=1 l/1=1", "l{} l/1=2", "l/0=1 l/1=2")]
    [InlineData("l[] l/0=1 l/1=1", "l/k=2", "l/k=2")]
    [InlineData("l[] l/0{} l/0/a=1", "l[] l/0{} l/0/A=2", "l/0/A=2")]
    [InlineData("a/b=1", "a?", "a/b=1")]
    [InlineData("Db{} Db/Host=1", "DB__PORT=2", "DB__PORT=2 Db/Host=1")]
    [InlineData("A=1", "A=2 a=2", "A=2 a=2")]
    public void A_later_file_replaces_what_it_leaves_no_room_for(
        string first, string second, string result) =>
        Assert.Equal(result, Overlay(first, second));

    [Theory]
    [InlineData("Db/Host=1", "Db__Host=2", "'Db__Host' in two and 'Db/Host' in one are one setting")]
    [InlineData("Db:Host=1", "db/host=2", "'db/host' in two and 'Db:Host' in one are one setting")]
    [InlineData("Db{}", "db{}", "'db' in two and 'Db' in one differ only in case")]
    [InlineData("A=1 a=1", "A=2", "'A' in two and 'a' in one differ only in case")]
    [InlineData("on__for=1", "on=false", "'on' in two and 'on__for' in one")]
    [InlineData("on=false", "on__for=1", "'on__for' in two and 'on' in one are a setting and a part of it")]
    [InlineData("l__1=1", "l[] l/0=2", "'l' in two and 'l__1' in one")]
    [InlineData("l[] l/0=1", "l__k=2", "'l__k' in two and 'l' in one")]
    public void Two_spellings_of_a_setting_are_an_error_that_names_both(
        string first, string second, string error) =>
        Assert.StartsWith(error, Overlay(first, second), StringComparison.Ordinal);

    [Theory]
    [InlineData("1/A=1 1/a=1", "", "A=1 a=1")]
    [InlineData("1/Db/Host=1 1/Db/Port=1", "2/Db/Host=2 2/db/user=2", "Db/Host=2 Db/Port=1 db/user=2")]
    [InlineData("1/l/0=1 1/l/1/a=1", "2/l/0/a=2", "l/0/a=2")]
    [InlineData("1/l/0=1 1/l/1=1", "2/l/1=2", "l/0=1 l/1=2")]
    [InlineData("1/l__0=1", "2/l__0=2 2/l__1=2", "l__0=2 l__1=2")]
    [InlineData("1/l/0=1 1/l/1=1", "2/l__0=2", "'l' in 2/ and 'l/0' in 1/ would mix two lists.")]
    [InlineData("1/l__0=1 1/l__1=1", "2/l__0=2", "'l' in 2/ and 'l__1' in 1/ would mix two lists.")]
    [InlineData("1/on/for=1", "2/on=false", "'on' in 2/ and 'on/for' in 1/ disagree on whether")]
    [InlineData("1/on=false", "2/on/for=1", "'on/for' in 2/ and 'on' in 1/ disagree on whether")]
    [InlineData("1/l=1", "2/l/0=2", "'l' in 2/ and 'l' in 1/ disagree on whether")]
    [InlineData("1/l/note=1", "2/l/0=2", "'l' in 2/ and 'l/note' in 1/ disagree on whether")]
    public void A_later_prefix_replaces_only_values_and_whole_lists(
        string first, string second, string result)
    {
        var combined = Layers.Show(
            () => PrefixLayers.Combine([("1/", Plans.Rows(first)), ("2/", Plans.Rows(second))]));

        Assert.Equal(result, result.StartsWith('\'') ? combined[..result.Length] : combined);
    }

    [Theory]
    [InlineData("a/b/c/d", "a/b/")]
    [InlineData("a/known/c/d", "a/known/c/")]
    [InlineData("A:b/c", "A:b/")]
    [InlineData("a/b", null)]
    [InlineData("a/KNOWN", null)]
    public void A_scan_skips_only_sections_that_the_files_do_not_have(string key, string? section) =>
        Assert.Equal(section, Layers.TreeOf("a/known/x=1", "").UnknownSectionOf(key));

    [Theory]
    [InlineData("Logging/Microsoft.AspNetCore", "__", false, "Logging__Microsoft.AspNetCore")]
    [InlineData("Größe", "__", false, "Größe")]
    [InlineData("db/host", "_", true, "DB_HOST")]
    [InlineData("db/api-key", ".", false, "db.api-key")]
    public void A_key_gives_a_variable(string key, string separator, bool isUpperCase, string name) =>
        Assert.Equal(name, new VariableNames(separator, isUpperCase, StringComparer.Ordinal).Add(key));

    [Theory]
    [InlineData(
        "api-key", "_", true, "API-KEY, which a shell drops; rename the key so that it gives API_KEY")]
    [InlineData("a.b", "_", false, "gives a_b")]
    [InlineData("2fa", "__", true, "gives _2FA")]
    [InlineData("db host", "__", false, "not the name of a variable")]
    [InlineData("PATH=/tmp:", "__", false, "not the name of a variable")]
    [InlineData("BASH_FUNC_ls%%", "__", false, "not the name of a variable")]
    [InlineData("", "__", false, "not the name of a variable")]
    public void A_name_that_its_readers_would_drop_is_refused(
        string key, string separator, bool isUpperCase, string reason)
    {
        var names = new VariableNames(separator, isUpperCase, StringComparer.Ordinal);

        var problem = Assert.Throws<InvalidDataException>(() => names.Add(key));

        Assert.Contains(reason, problem.Message, StringComparison.Ordinal);
    }

    private static string Overlay(string first, string second) =>
        Layers.Show(
            () => Layers.TreeOf(first, "one").Overlay(Layers.TreeOf(second, "two"), _ => { }).Settings);
}
