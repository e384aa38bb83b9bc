using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Memory;

/// <summary>Starts a server whose managed heap has a hard limit, as in a container.</summary>
internal static class SmallHeapServer
{
    public static Task<ServerProcess> StartAsync(TemporaryDirectory folder, int mebibytes)
    {
        File.Delete(folder["socket"]); // a killed server leaves it behind
        return ServerProcess.StartAsync(new ServerPlace(["env", $"DOTNET_GCHeapHardLimit={(long)mebibytes << 20:x}"], folder["socket"]), folder["data"]);
    }
}
