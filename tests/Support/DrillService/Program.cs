// The .NET application of EndToEnd/Remoting/Drill.Tests.ps1. It keeps writing numbered keys, and prints the
// outcome of each write with its current settings. Its argument is --ConnectionStrings:kv=TEXT.
using Kv.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

var builder = Host.CreateApplicationBuilder(args);
builder.AddKvClient("kv");
builder.AddKvConfiguration("kv", "web/");
using var host = builder.Build();
var kv = host.Services.GetRequiredService<IKvClient>();
await using var view = await kv.OpenViewAsync("web/");
for (var number = 1; ; number++)
{
    var outcome = "wrote";
    try
    {
        await kv.PutAsync($"writes/{number}", $"{number}");
    }
    catch (KvException)
    {
        outcome = "failed";
    }

    var settings = $"{builder.Configuration["color"]} {builder.Configuration["extra"]}".Trim();
    var viewed = string.Join(' ', view.Current.Entries.Values.Select(entry => entry.Value));
    Console.WriteLine($"{outcome} {number}; settings: {settings}; view: {viewed}");
    await Task.Delay(TimeSpan.FromMilliseconds(250));
}
