using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Tsdb.Testing.Processes;

/// <summary>The only OS-specific code of the tests.</summary>
public static partial class HostOs
{
    private const uint CtrlBreak = 1;

    /// <summary>Configures a process so that <see cref="TerminateAsync"/> can signal it.</summary>
    public static ProcessStartInfo AllowTermination(ProcessStartInfo start)
    {
        if (OperatingSystem.IsWindows())
        {
            start.CreateNewProcessGroup = true; // without a separate group, Ctrl-Break would also reach the test process
        }

        return start;
    }

    /// <summary>Sends SIGTERM, or Ctrl-Break on Windows. Does not wait for the process to exit.</summary>
    public static async Task TerminateAsync(Process process)
    {
        if (OperatingSystem.IsWindows())
        {
            if (!GenerateConsoleCtrlEvent(CtrlBreak, (uint)process.Id))
            {
                throw new Win32Exception();
            }

            return;
        }

        using Process kill = Process.Start("kill", ["-TERM", process.Id.ToString(CultureInfo.InvariantCulture)]);
        await kill.WaitForExitAsync();
    }

    /// <summary>Returns the peak resident memory of a process in bytes; on macOS, which does not report a peak, the current value.</summary>
    public static long PeakMemoryBytes(Process process)
    {
        if (!OperatingSystem.IsLinux())
        {
            process.Refresh();
            return Math.Max(process.PeakWorkingSet64, process.WorkingSet64);
        }

        string line = File.ReadLines($"/proc/{process.Id}/status").First(line => line.StartsWith("VmHWM:", StringComparison.Ordinal));
        return 1024 * long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[^2], CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the names of the files that a process has loaded, including assemblies.</summary>
    public static IEnumerable<string> LoadedFiles(int processId)
    {
        if (OperatingSystem.IsLinux())
        {
            // Process.Modules omits files without native code.
            return File.ReadLines($"/proc/{processId}/maps").Select(line => Path.GetFileName(line)).Distinct();
        }

        using Process process = Process.GetProcessById(processId);
        return [.. process.Modules.Cast<ProcessModule>().Select(module => module.ModuleName)];
    }

    [LibraryImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GenerateConsoleCtrlEvent(uint controlEvent, uint processGroupId);
}
