using System.Runtime.InteropServices;

namespace Tsdb.Storage.Files;

/// <summary>
/// Detects OpenSSL, which .NET uses for hashing and TLS on Linux. If it is missing, as in slim containers, the first use of either terminates the process. Safe
/// for concurrent use.
/// </summary>
internal static class OpenSsl
{
    private static readonly string[] Names = ["libssl.so.3", "libssl.so.1.1", "libssl.so.1.0.2", "libssl.so.1.0.0", "libssl.so.10"];

    private static readonly Lazy<bool> Missing = new(() => OperatingSystem.IsLinux() && !Array.Exists(Names, name => NativeLibrary.TryLoad(name, out _)));

    /// <summary>True if .NET needs OpenSSL on this system and cannot load it.</summary>
    public static bool IsMissing => Missing.Value;

    /// <summary>Returns an error message, with the package to install, if an address requires OpenSSL and it is missing; otherwise null.</summary>
    public static string? WhyNot(string address) => WhyNot(address, IsMissing);

    /// <summary>Like the other overload, with the availability of OpenSSL as a parameter.</summary>
    internal static string? WhyNot(string address, bool isMissing) =>
        isMissing && (address.Contains("https://", StringComparison.OrdinalIgnoreCase) || address.Contains("s3://", StringComparison.OrdinalIgnoreCase))
            ? $"{address} requires OpenSSL, which is not installed: install the package libssl3 (Debian, Ubuntu, Alpine) or openssl-libs (Fedora, Red Hat)."
            : null;
}
