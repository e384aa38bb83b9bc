using System.Diagnostics;
using System.Runtime.InteropServices;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Storage.Tests.Files;

public sealed class MappedPageHandlerTests
{
    [TestCase(Architecture.X64, "x64", "x86_64-linux-gnu")]
    [TestCase(Architecture.Arm64, "arm64", "aarch64-linux-gnu")]
    public async Task CodeFor_EqualsTheAssembledListing(Architecture architecture, string name, string target)
    {
        using var directory = new TemporaryDirectory();
        string listing = Path.Combine(RepositoryPaths.Root, "src", "Tsdb.Storage", "Files", $"MappedPageHandler.{name}.s");
        string objectFile = Path.Combine(directory.Path, "handler.o");
        string code = Path.Combine(directory.Path, "handler.bin");

        await RunAsync($"{target}-as", "-o", objectFile, listing);
        await RunAsync($"{target}-objcopy", "-O", "binary", "-j", ".text", objectFile, code);

        string assembled = Convert.ToHexString(await File.ReadAllBytesAsync(code));
        Assert.That(Convert.ToHexString(MappedPageHandler.CodeFor(architecture)), Is.EqualTo(assembled));
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        if (!PeerProcess.TryFind(program, out string? path))
        {
            throw new IgnoreException($"{program} is not on the PATH; tests/get-tools.sh installs it.");
        }

        using Process process = Process.Start(new ProcessStartInfo(path, arguments) { RedirectStandardError = true })!;
        string errors = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.That(process.ExitCode, Is.Zero, errors);
    }
}
