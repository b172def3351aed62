// A user's web application, which PackageTests builds outside the repository.
using Kv.Client;
using Kv.Testing;

if (args is ["server"])
{
    Console.WriteLine((await KvTestServer.StartAsync()).Endpoint);
    await Task.Delay(Timeout.Infinite);
}

var builder = WebApplication.CreateSlimBuilder(args);
builder.AddKvClient("kv");
builder.AddKvConfiguration("kv", "settings/");
builder.Services.AddKvLeaderService<Billing>("billing");
var app = builder.Build();
app.MapGet("/", () => app.Configuration["Color"]);
app.MapHealthChecks("/health");
app.Run();

internal sealed class Billing : IKvLeaderService
{
    public Task RunAsync(KvLock held, CancellationToken stop) => Task.Delay(Timeout.Infinite, stop);
}
