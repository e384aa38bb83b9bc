using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Tsdb.Growth;

/// <summary>The CPU time of a step and the rise of its resident memory, or why it failed.</summary>
internal readonly partial record struct Cost(double Milliseconds, double Mebibytes, string? Error = null)
{
    private const int IdleMilliseconds = 3;
    private const int MaxIdleChecks = 100;
    private const int MaxIdleChecksAfterStart = 2000; // rules restore their alerts after the server is ready

    private static readonly TimeSpan IdleCheckInterval = TimeSpan.FromMilliseconds(30);

    /// <summary>Adds the cost of running processes to the one that the work returns. That includes what they go on doing until they are idle.</summary>
    public static async Task<Cost> OfAsync(int[] processes, Func<Task<Cost>> work)
    {
        Array.ForEach(processes, id => File.WriteAllText($"/proc/{id}/clear_refs", "5")); // resets the peak
        (double cpu, double memory) = (processes.Sum(CpuOf), processes.Sum(PeakOf));
        Cost own = await work();
        double end = await CpuWhenIdleAsync(processes, MaxIdleChecks);
        return new Cost(own.Milliseconds + end - cpu, own.Mebibytes + Math.Max(0, processes.Sum(PeakOf) - memory));
    }

    /// <summary>Returns the cost of a process from its start until it is idle.</summary>
    public static async Task<Cost> OfStartAsync(int process) => new(await CpuWhenIdleAsync([process], MaxIdleChecksAfterStart), PeakOf(process));

    private static async Task<double> CpuWhenIdleAsync(int[] processes, int maxChecks)
    {
        double end = processes.Sum(CpuOf);
        for (int check = 0; check < maxChecks; check++)
        {
            await Task.Delay(IdleCheckInterval);
            double now = processes.Sum(CpuOf);
            if (now - end <= IdleMilliseconds * processes.Length)
            {
                break;
            }

            end = now;
        }

        return end;
    }

    private static double PeakOf(int id)
    {
        using Process process = Process.GetProcessById(id);
        return Testing.Processes.HostOs.PeakMemoryBytes(process) / (1024.0 * 1024);
    }

    // Process.TotalProcessorTime counts in ticks of 10 ms, which is more than many rows take.
    private static double CpuOf(int id)
    {
        Span<long> time = stackalloc long[2];
        return GetCpuClock(id, out int clock) == 0 && GetTime(clock, time) == 0
            ? (time[0] * 1e3) + (time[1] / 1e6)
            : throw new InvalidOperationException("A server has exited.");
    }

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int GetCpuClock(int process, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, Span<long> time);
}
