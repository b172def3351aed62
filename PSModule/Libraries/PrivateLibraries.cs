using System.Reflection;

namespace Kv.PowerShell.Libraries;

/// <summary>Loads Kv.Formats.dll and its libraries. Other modules may contain other versions of these
/// libraries, so they are loaded in a separate context. Windows PowerShell has no such contexts, but can load
/// several versions side by side.</summary>
internal static class PrivateLibraries
{
    /// <summary>A context uses the assemblies that it has already loaded, so the libraries come
    /// first.</summary>
    private static readonly string[] Names =
        ["Cronos", "Sylvan.Data.Csv", "TimeZoneConverter", "Tomlyn", "YamlDotNet", "Kv.Formats"];

    private static readonly Lazy<Assembly> Formats = new(Load);

    public static Type Find(string name) => Formats.Value.GetType(name, throwOnError: true)!;

    private static Assembly Load()
    {
        Func<string, Assembly> load = Assembly.LoadFrom;
        if (Type.GetType("System.Runtime.Loader.AssemblyLoadContext, System.Runtime.Loader") is { } type)
        {
            var context = Activator.CreateInstance(type, "Kv.Formats", false);
            load = (Func<string, Assembly>)type.GetMethod("LoadFromAssemblyPath")!
                .CreateDelegate(typeof(Func<string, Assembly>), context);
        }

        return Array.ConvertAll(Names, name => load(ModuleFolder.PathOf(name + ".dll"))).Last();
    }
}
