using System.Runtime.InteropServices;

namespace Tsdb.Server.Hosting;

/// <summary>Makes the server independent of what its process inherits.</summary>
internal static partial class ProcessSetup
{
    private const int HangUp = 1;

    /// <summary>Call it before anything else.</summary>
    public static void Apply()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        // SIGHUP must be harmless before and after the host handles it. It cannot simply be ignored, as under nohup, because the runtime never handles an
        // ignored signal. So its handler is a function that has no effect.
        _ = SetSignalHandler(HangUp, NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "getpid"));

        // The host watches appsettings.json, and would fail to start on a machine whose inotify instances are used up.
        Environment.SetEnvironmentVariable("DOTNET_USE_POLLING_FILE_WATCHER", "1");

        // Every certificate check looks for a store in the home directory, and fails for a user without one.
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable("HOME")))
        {
            Environment.SetEnvironmentVariable("HOME", Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) is { Length: > 0 } home ? home : "/");
        }
    }

    [LibraryImport("libc", EntryPoint = "signal")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint SetSignalHandler(int signal, nint handler);
}
