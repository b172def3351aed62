using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Kv.Client.Tests;

public sealed class JsonTests
{
    [Fact]
    public void Options_apply_and_a_byte_order_mark_is_ignored()
    {
        var web = JsonSerializerOptions.Web;
        Assert.Equal("""{"Port":25}""", KvValue.Json(new Mail(25)).ToString());
        Assert.Equal("""{"port":25}""", KvValue.Json(new Mail(25), web).ToString());
        Assert.Equal(new Mail(25), ((KvValue)"\ufeff{\"port\":25}\r\n").ReadJson<Mail>(web));
        Assert.Throws<JsonException>(() => default(KvValue).ReadJson<Mail>());
    }

    [Fact]
    public void Exactly_the_overloads_without_type_information_warn_about_trimming() => Assert.All(
        typeof(KvValue).GetMethods().Where(method => method.Name.EndsWith("Json", StringComparison.Ordinal)),
        method =>
        {
            var reflects = !method.GetParameters()
                .Any(one => one.ParameterType.IsAssignableTo(typeof(JsonTypeInfo)));
            Assert.Equal(reflects, method.IsDefined(typeof(RequiresUnreferencedCodeAttribute)));
            Assert.Equal(reflects, method.IsDefined(typeof(RequiresDynamicCodeAttribute)));
        });

    private sealed record Mail(int Port);
}
