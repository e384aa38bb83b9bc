namespace Tsdb.Server.Configuration;

/// <summary>How the server was called. In the place of Prometheus' executable it behaves like it even without any flag.</summary>
/// <param name="IsPrometheus">True if its name, or that of the link to it, is <c>prometheus</c>.</param>
/// <param name="IsDebian">True if it takes the place of Debian's build, whose service passes no flags and relies on other default paths.</param>
internal readonly record struct ProgramName(bool IsPrometheus, bool IsDebian)
{
    private const string Arguments = "/proc/self/cmdline";

    /// <summary>Describes this process.</summary>
    public static ProgramName Find()
    {
        // The runtime's own paths have symbolic links resolved.
        string path = File.Exists(Arguments) ? File.ReadAllText(Arguments).Split('\0')[0] : Environment.ProcessPath ?? "";
        return new ProgramName(
            Path.GetFileName(path) is "prometheus" or "prometheus.exe", path == "/usr/bin/prometheus" && File.Exists("/etc/default/prometheus"));
    }
}
