using Tsdb.AspNetCore.Configuration;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>The dashboards in a directory. They are read for each request, so changes need no reload. Safe for concurrent use.</summary>
internal sealed class DashboardFiles(EndpointOptions options)
{
    /// <summary>Starts the ID of each, which continues with the file name without its extension.</summary>
    public const string IdPrefix = "file:";

    private const string Extension = ".json";

    /// <summary>Returns the IDs. Hidden files, such as those of editors and of Kubernetes volumes, are ignored.</summary>
    /// <exception cref="DashboardException">The directory cannot be read.</exception>
    public IReadOnlyList<string> List() => options.DashboardsDirectory is not { } directory ? [] : Reading<string[]>(directory, () =>
    [
        .. Directory.EnumerateFiles(directory).Select(path => Path.GetFileName(path))
            .Where(name => name.EndsWith(Extension, StringComparison.Ordinal) && !name.StartsWith('.'))
            .Select(name => IdPrefix + name[..^Extension.Length]),
    ]);

    /// <summary>Reads a dashboard.</summary>
    /// <param name="id">An ID from <see cref="List"/>.</param>
    /// <exception cref="DashboardException">The file cannot be read, or is invalid.</exception>
    public DashboardDocument Read(string id)
    {
        string name = id[IdPrefix.Length..] + Extension;
        return Reading(name, () =>
        {
            using FileStream file = File.Open(Path.Combine(options.DashboardsDirectory!, name), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            byte[] bytes = file.Length <= DashboardDocument.MaxBytes
                ? new byte[file.Length]
                : throw new DashboardException($"The file exceeds {DashboardDocument.MaxBytes >> 20} MiB.");
            file.ReadExactly(bytes);
            return DashboardDocument.Parse(bytes);
        });
    }

    private static T Reading<T>(string name, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is DashboardException or IOException or UnauthorizedAccessException)
        {
            throw new DashboardException($"{name}: {error.Message}");
        }
    }
}
