using System.Net.Sockets;
using Tsdb.AspNetCore.Transport;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Errors;
using Tsdb.Server.Configuration;

namespace Tsdb.Server;

/// <summary>Explains in one message why the server did not start.</summary>
internal static class StartupFailure
{
    // On Linux and macOS, the HResult of an IOException is the errno.
    private const int TooManyOpenFiles = 24;
    private const int ReadOnlyFileSystem = 30;

    // The runtime may need this many descriptors by itself, and then reports a missing assembly or a lack of memory.
    private const int FewOpenFiles = 512;

    /// <summary>Returns true for a failure of the environment. Any other is a bug, whose stack trace is needed.</summary>
    public static bool IsExpected(Exception error) => error is not SettingException
        && (error is TsdbException || Causes(error).Any(cause => cause is IOException or SocketException or UnauthorizedAccessException) || LacksFiles(error));

    /// <summary>Checks for what would fail before any error could be reported; null if the process can go on.</summary>
    public static string? OfProcess()
    {
        // Unlike the native executable, the runtime keeps two descriptors for each assembly.
        int minFiles = File.Exists(Path.Combine(AppContext.BaseDirectory, "Tsdb.Server.dll")) ? 200 : 20;
        if (OpenFileLimit.Read() < minFiles)
        {
            return OfOpenFiles($"it needs more than {minFiles}");
        }

        try
        {
            _ = Environment.CurrentDirectory;
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "The working directory was deleted or is not accessible. Start the server in another directory.";
        }
    }

    /// <summary>Explains a failure outside the opening of the database.</summary>
    public static string Of(Exception error, ServerOptions options) =>
        LacksFiles(error) ? OfOpenFiles(error)
        : error is TsdbException ? error.Message
        : Causes(error).OfType<SocketException>().FirstOrDefault() is { } socket ? OfListener(error, socket, options.Listen)
        : error.Message.Contains(options.DataDirectory, StringComparison.Ordinal) ? OfDatabase(error, options.DataDirectory)
        : $"The server cannot start: {error.GetBaseException().Message}";

    /// <summary>Explains why the database did not open.</summary>
    public static string OfDatabase(Exception error, string directory)
    {
        string another = $"Choose another with {StorageSettings.DataDirectory.Option}.";
        string cannotOpen = $"Cannot open the data directory {directory}:";
        return error switch
        {
            _ when LacksFiles(error) => OfOpenFiles(error),
            _ when File.Exists(directory) => $"Cannot create the data directory {directory}: it is a file, not a directory. {another}",
            IOException or UnauthorizedAccessException when !Directory.Exists(directory) =>
                $"Cannot create the data directory {directory}: {error.Message.TrimEnd('.')}. {another}",
            _ when Find(error, ReadOnlyFileSystem) is { } cause => $"{cannotOpen} {cause.Message}. Mount it writable.",
            _ when Causes(error).OfType<UnauthorizedAccessException>().FirstOrDefault() is { } denied =>
                $"{cannotOpen} {denied.Message} Its files must be owned by the user that runs the server, also after a restore with sudo.",
            TsdbException and not DataFolderException and not CorruptionException => error.Message,
            _ => $"{cannotOpen} {error.Message}",
        };
    }

    private static string OfListener(Exception error, SocketException socket, IReadOnlyList<ListenAddress> addresses)
    {
        const int firstUnprivilegedPort = 1024;
        string reason = socket.SocketErrorCode switch
        {
            SocketError.AddressAlreadyInUse => error.Message.TrimEnd('.'), // it names the address
            SocketError.AccessDenied when addresses.Any(address => address.Port is > 0 and < firstUnprivilegedPort) =>
                $"{socket.Message}: a port below {firstUnprivilegedPort} is privileged, and needs root or CAP_NET_BIND_SERVICE",
            SocketError.AddressNotAvailable when addresses.Any(address => address.SocketPath is { } path && !Directory.Exists(Path.GetDirectoryName(path))) =>
                "the directory of the socket does not exist",
            SocketError.AddressNotAvailable => $"{socket.Message}: this machine does not have the address",
            _ => socket.Message.TrimEnd('.'),
        };
        return $"The server cannot listen on {string.Join(", ", addresses.Select(address => address.Text))}: {reason}. " +
            $"Choose another address with {Settings.Listen.Option}.";
    }

    private static string OfOpenFiles(Exception error) => OfOpenFiles(error.GetBaseException().Message.Trim().TrimEnd('.'));

    private static string OfOpenFiles(string reason) =>
        $"The server cannot start with an open-file limit of {OpenFileLimit.Read()}: {reason}. " +
        "Raise it with ulimit -n, systemd's LimitNOFILE= or Docker's --ulimit nofile=.";

    private static bool LacksFiles(Exception error) => Find(error, TooManyOpenFiles) is not null || Causes(error).Any(cause => cause switch
    {
        SocketException socket => socket.SocketErrorCode == SocketError.TooManyOpenSockets,
        FileNotFoundException or FileLoadException or OutOfMemoryException or TypeInitializationException => OpenFileLimit.Read() < FewOpenFiles,
        _ => false,
    });

    private static Exception? Find(Exception error, int errno) => Causes(error).FirstOrDefault(cause => cause is IOException && cause.HResult == errno);

    private static IEnumerable<Exception> Causes(Exception error)
    {
        for (Exception? cause = error; cause is not null; cause = cause.InnerException)
        {
            yield return cause;
        }
    }
}
