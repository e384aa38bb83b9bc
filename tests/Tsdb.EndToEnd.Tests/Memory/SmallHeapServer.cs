using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Memory;

/// <summary>Starts a server whose managed heap has a hard limit, as in a container.</summary>
internal static class SmallHeapServer
{
    public static Task<ServerProcess> StartAsync(TemporaryDirectory directory, int mebibytes)
    {
        File.Delete(directory["socket"]); // a killed server leaves it behind
        return ServerProcess.StartAsync(
            new ServerEnvironment(["env", $"DOTNET_GCHeapHardLimit={(long)mebibytes << 20:x}"], directory["socket"]), directory["data"]);
    }
}
