using System.Reflection;
using Kv.Node.Diagnostics;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Kv.Node.Tests.Diagnostics;

/// <summary>Event ids must be stable and unique, since operators use them to filter the log.</summary>
public sealed class EventIdTests
{
    [Fact]
    public void Each_message_has_an_id_of_its_own()
    {
        const BindingFlags All = BindingFlags.Static | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        var messages = typeof(Log).Assembly.GetTypes()
            .SelectMany(static type => type.GetMethods(All))
            .Select(static method => (method.Name, method.GetCustomAttribute<LoggerMessageAttribute>()?.EventId))
            .Where(static message => message.EventId is not null)
            .ToList();

        Assert.NotEmpty(messages);
        Assert.Empty(messages.GroupBy(static message => message.EventId).Where(static ids => ids.Count() > 1).SelectMany(static ids => ids));
    }
}
