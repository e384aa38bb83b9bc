using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Packs a copy of the sources as the README does, which precompiles them, and uses the packages in each kind of deployment.</summary>
public sealed class PrecompiledPackageTests
{
    private const string Program = """
        using Tsdb;
        using Tsdb.Embedded;

        await using var db = await TimeSeriesDatabase.OpenTemporaryAsync();
        await db.WriteRecordsAsync(Enumerable.Range(0, 100).Select(index => new Step("a", DateTimeOffset.UnixEpoch.AddDays(index), index, "on")));
        Step? last = await db.ReadLatestRecordAsync<Step>(new() { Tags = { ["Room"] = "a" } });
        long sum = await db.QuerySqlAsync<long>("SELECT sum(value) FROM step").SingleAsync();
        Console.WriteLine($"{last?.Value} {sum} {System.Runtime.JitInfo.GetCompiledMethodCount()}");

        record Step([property: TsdbTag] string Room, DateTimeOffset Time, int Value, string State);
        """;

    private TemporaryDirectory? _directory;

    [OneTimeSetUp]
    public async Task PackAsync()
    {
        LongForm.Require();
        _directory = new TemporaryDirectory();
        IEnumerable<string> sources = ((string[])["src", "tools/packaging"])
            .SelectMany(name => Directory.EnumerateFiles(Path.Combine(RepositoryPaths.Root, name), "*", SearchOption.AllDirectories))
            .Concat(Directory.EnumerateFiles(RepositoryPaths.Root))
            .Select(path => Path.GetRelativePath(RepositoryPaths.Root, path))
            .Where(path => !path.Split(Path.DirectorySeparatorChar).Any(name => name is "bin" or "obj" or "node_modules" or ".git"));
        foreach (string path in sources)
        {
            string copy = Path.Combine(_directory["clone"], path);
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(Path.Combine(RepositoryPaths.Root, path), copy);
        }

        await DotnetCommand.RunAsync(_directory["clone"], "pack", "src/Tsdb.Embedded", "-c", "Release", "-o", _directory["feed"], "-p:RunAnalyzers=false");
    }

    [OneTimeTearDown]
    public void DeleteDirectory() => _directory?.Dispose();

    [Test]
    public async Task Build_WithPlainReference_RunsPrecompiledCode() => Assert.That(await RunAsync("build"), Is.LessThan(3000));

    [TestCase("PublishReadyToRun")]
    [TestCase("PublishSingleFile")]
    [TestCase("PublishTrimmed")]
    [TestCase("PublishAot")]
    public Task Publish_InAnyMode_Runs(string property) => RunAsync("publish", "-r", RuntimeInformation.RuntimeIdentifier, $"-p:{property}=true");

    // Returns the number of methods that were compiled at run time.
    private async Task<int> RunAsync(params string[] command)
    {
        using var project = new TemporaryDirectory();
        await File.WriteAllTextAsync(project["Program.cs"], Program);
        await File.WriteAllTextAsync(project["app.csproj"], $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net10.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <NuGetAudit>false</NuGetAudit>
                <RestoreAdditionalProjectSources>{_directory!["feed"]}</RestoreAdditionalProjectSources>
                <RestorePackagesPath>{_directory["cache"]}</RestorePackagesPath>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Tsdb.Embedded" Version="{typeof(ITsdb).Assembly.GetName().Version!.ToString(3)}" />
              </ItemGroup>
            </Project>
            """);
        await DotnetCommand.RunAsync(project.Path, [.. command, "-c", "Release", "-o", project["out"]]);

        using Process app = Process.Start(new ProcessStartInfo(Path.Combine(project["out"], "app")) { RedirectStandardOutput = true })!;
        string[] output = (await app.StandardOutput.ReadToEndAsync()).Split(' ');
        await app.WaitForExitAsync();
        Assert.That(app.ExitCode, Is.Zero);
        Assert.That(output[..2], Is.EqualTo((string[])["99", "4950"]));
        return int.Parse(output[2], CultureInfo.InvariantCulture);
    }
}
