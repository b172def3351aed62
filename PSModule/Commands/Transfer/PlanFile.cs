using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;

namespace Kv.PowerShell.Commands;

/// <summary>Stores a plan as JSON.</summary>
internal static class PlanFile
{
    /// <summary>The values of the largest change in base64, and the names of many more keys.</summary>
    private const long FileBytesMax = 512 << 20;

    public static void Write(string path, SavedPlan plan) =>
        File.WriteAllBytes(path, GatewayJson.Write(plan));

    /// <exception cref="KvValueException">The file is not a plan.</exception>
    public static SavedPlan Read(string path)
    {
        using var text = new StreamReader(
            Kv.Common.Net.BoundedInput.Whole(File.OpenRead(path), path, FileBytesMax));
        try
        {
            var plan = GatewayJson.Read<SavedPlan>(text);
            return plan.Format == SavedPlan.CurrentFormat
                ? plan
                : throw new JsonSerializationException(
                    "The format is unknown. If another release has saved the plan, save it again.");
        }
        catch (JsonException problem)
        {
            throw KeyFile.Invalid($"{path} is not a plan from Sync-KvKey -OutPlan: {problem.Message}");
        }
    }
}
