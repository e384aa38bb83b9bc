using System.Diagnostics;
using System.Diagnostics.Metrics;
using Tsdb.AspNetCore.Transport;
using Tsdb.Server.Monitoring;

namespace Tsdb.Server.Telemetry;

/// <summary>The <c>process_*</c> metrics that every Prometheus client library exports.</summary>
internal sealed class ProcessMetrics
{
    private const string Descriptors = "/proc/self/fd";

    public ProcessMetrics(IMeterFactory meters)
    {
        Meter meter = meters.Create(MonitoringSetup.MeterName); // its name is a label, which must match in joins with prometheus_*
        var start = new Lazy<double>(() => Read(process => (process.StartTime.ToUniversalTime() - DateTime.UnixEpoch).TotalSeconds));
        meter.CreateObservableGauge("process_start_time_seconds", () => start.Value, description: "Unix time at which the process started.");
        meter.CreateObservableCounter("process_cpu_seconds", () => Environment.CpuUsage.TotalTime.TotalSeconds, description: "User and system CPU time.");
        meter.CreateObservableGauge("process_resident_memory_bytes", () => Environment.WorkingSet, description: "Resident memory.");
        meter.CreateObservableGauge("process_virtual_memory_bytes", () => Read(process => process.VirtualMemorySize64), description: "Virtual memory.");
        if (Directory.Exists(Descriptors))
        {
            meter.CreateObservableGauge("process_open_fds", () => Directory.EnumerateFileSystemEntries(Descriptors).Count(), description: "Open files.");
        }

        if (OpenFileLimit.Read() is { } limit)
        {
            meter.CreateObservableGauge("process_max_fds", () => (double)limit, description: "Limit on open files.");
        }
    }

    private static double Read(Func<Process, double> read)
    {
        using var process = Process.GetCurrentProcess();
        return read(process);
    }
}
