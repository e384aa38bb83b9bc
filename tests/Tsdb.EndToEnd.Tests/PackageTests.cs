using System.Diagnostics;
using System.IO.Compression;
using System.Text.Json;
using System.Xml.Linq;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Packs the libraries and the CLI, and uses the packages from outside the repository.</summary>
public sealed class PackageTests
{
    // No other library depends on these.
    private static readonly string[] TopLibraries = ["Tsdb.AspNetCore", "Tsdb.Aspire.Hosting", "Tsdb.Client", "Tsdb.Rules"];

    private static readonly string[] Libraries = ["Tsdb.Model", "Tsdb.Embedded", .. TopLibraries];

    private TemporaryDirectory _directory = null!;

    [OneTimeSetUp]
    public async Task PackAsync()
    {
        _directory = new TemporaryDirectory();
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        await PackAsync("src/Tsdb.Embedded", _directory["src/Tsdb.Embedded"]);
        await PackAsync("tools/Tsdb.Tool", _directory["tools/Tsdb.Tool"]);

        // A solution filter packs these with one command, and without packing their dependencies again.
        IEnumerable<string> projects = TopLibraries.Select(library => $"src/{library}/{library}.csproj");
        var filter = new { solution = new { path = Path.Combine(RepositoryPaths.Root, "TsdbServer.sln"), projects } };
        await File.WriteAllTextAsync(_directory["top.slnf"], JsonSerializer.Serialize(filter));
        await PackAsync(_directory["top.slnf"], _directory["top"]);

        Task PackAsync(string project, string output) =>
            DotnetCommand.RunAsync(RepositoryPaths.Root, "pack", project, "--no-build", "--configuration", configuration, "--output", output);
    }

    [OneTimeTearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public void Pack_All_ProducesExpectedPackages() => Assert.That(
        Packages("*.nupkg").Select(path => Path.GetFileName(path).Split(".0.")[0]), Is.EquivalentTo([.. Libraries, "Tsdb.Tool"]));

    [Test]
    public void BuildScript_PacksEveryLibrary()
    {
        IEnumerable<string> packable = Directory.GetDirectories(Path.Combine(RepositoryPaths.Root, "src")).Select(project => Path.GetFileName(project))
            .Where(name => XElement.Load(Path.Combine(RepositoryPaths.Root, "src", name, $"{name}.csproj")).Descendants("IsPackable").Any(flag => (bool)flag));
        Assert.That(packable, Is.EquivalentTo(Libraries));
        Assert.That(
            File.ReadAllText(Path.Combine(RepositoryPaths.Root, "tools", "packaging", "build.sh")),
            Does.Contain($"for library in {string.Join(' ', TopLibraries.Select(library => library["Tsdb.".Length..]))};"));
    }

    [TestCaseSource(nameof(Libraries))]
    public void Pack_Library_HasReadmeDocumentationAndSymbols(string library)
    {
        string package = PackageOf(library);
        using ZipArchive content = ZipFile.OpenRead(package);
        string[] names = [.. content.Entries.Select(entry => entry.FullName)];
        Assert.That(names, Is.SupersetOf(new[] { "README.md", $"lib/net11.0/{library}.dll", $"lib/net11.0/{library}.xml" }));
        Assert.That(File.Exists(Path.ChangeExtension(package, ".snupkg")), Is.True);
    }

    [Test]
    public void Pack_Embedded_HasEachAssemblyOfTheEngine_AndDependsOnTheirPackages()
    {
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        string built = Path.Combine(RepositoryPaths.Root, "src", "Tsdb.Embedded", "bin", configuration, "net11.0");
        string[] engine = [.. Directory.GetFiles(built, "Tsdb.*.dll").Select(file => Path.GetFileNameWithoutExtension(file)).Except(["Tsdb.Model"])];
        IEnumerable<string> needed =
            from name in engine
            from reference in XElement.Load(Path.Combine(RepositoryPaths.Root, "src", name, $"{name}.csproj")).Descendants("PackageReference")
            select reference.Attribute("Include")!.Value;
        using ZipArchive content = ZipFile.OpenRead(PackageOf("Tsdb.Embedded"));
        using Stream nuspec = content.GetEntry("Tsdb.Embedded.nuspec")!.Open();

        Assert.That(engine, Has.Member("Tsdb.Storage"));
        Assert.That(content.Entries.Select(entry => entry.FullName), Is.SupersetOf(engine.Select(name => $"lib/net11.0/{name}.dll")));
        Assert.That(
            XElement.Load(nuspec).Descendants().Where(element => element.Name.LocalName == "dependency").Select(element => element.Attribute("id")!.Value),
            Is.EquivalentTo(needed.Union(["Tsdb.Model"])));
    }

    [TestCase("Tsdb.Embedded")]
    [TestCaseSource(nameof(TopLibraries))]
    [TestCase("Tsdb.Tool")]
    public void Pack_Package_HasDescriptionLicenseAndReadme(string name)
    {
        using ZipArchive content = ZipFile.OpenRead(PackageOf(name));
        using Stream description = content.GetEntry($"{name}.nuspec")!.Open();
        XElement metadata = XElement.Load(description).Elements().Single(element => element.Name.LocalName == "metadata");
        Dictionary<string, string> texts = metadata.Elements().ToDictionary(element => element.Name.LocalName, element => element.Value);
        Assert.That(texts["description"], Has.Length.GreaterThan(50));
        Assert.That((texts["license"], texts["readme"]), Is.EqualTo(("Apache-2.0", "README.md")));
        Assert.That(content.GetEntry("README.md"), Is.Not.Null);
    }

    [Test]
    public void Pack_Libraries_RequireTheirOwnVersionOfEachOther()
    {
        var ranges = new List<string>();
        foreach (string library in Libraries)
        {
            using ZipArchive content = ZipFile.OpenRead(PackageOf(library));
            using Stream nuspec = content.GetEntry($"{library}.nuspec")!.Open();
            ranges.AddRange(XElement.Load(nuspec).Descendants()
                .Where(element => element.Name.LocalName == "dependency" && Libraries.Contains(element.Attribute("id")!.Value))
                .Select(dependency => dependency.Attribute("version")!.Value));
        }

        string version = Path.GetFileNameWithoutExtension(PackageOf("Tsdb.Model"))["Tsdb.Model.".Length..];
        Assert.That(ranges, Is.Not.Empty.And.All.EqualTo($"[{version}]"));
    }

    [Test]
    public void Pack_EveryPackage_HasThirdPartyNotices()
    {
        foreach (string name in (string[])[.. Libraries, "Tsdb.Tool"])
        {
            using ZipArchive content = ZipFile.OpenRead(PackageOf(name));
            Assert.That(content.GetEntry("THIRD-PARTY-NOTICES.txt")?.Length, Is.Positive, name);
        }
    }

    [Test]
    public async Task InstallLines_ToolWithEmptyCache_InstallTsdb()
    {
        string[] lines = PrintedCommands.InstallLinesOf("docs/operating/installing.md");
        Assert.That(PrintedCommands.InstallLinesOf("tools/Tsdb.Tool/README.md"), Is.EqualTo(lines));
        using var user = new PrintedCommands(_directory.Path);
        foreach (string line in lines)
        {
            await user.RunAsync(line);
        }

        using Process tool = Process.Start(
            new ProcessStartInfo(Path.Combine(user.ToolDirectory, "tsdb"), ["verify", "--help"]) { RedirectStandardOutput = true })!;
        Assert.That(await tool.StandardOutput.ReadToEndAsync(), Does.Contain("tsdb verify"));
        await tool.WaitForExitAsync();
        Assert.That(tool.ExitCode, Is.Zero);
    }

    [Test]
    public async Task InstallLines_LibraryWithEmptyCache_RunEveryDocumentedProgram()
    {
        const string LibraryPage = "src/Tsdb.Embedded/README.md";
        string[] lines = PrintedCommands.InstallLinesOf("README.md");
        Assert.That(PrintedCommands.InstallLinesOf(LibraryPage), Is.EqualTo(lines));
        using var user = new PrintedCommands(_directory.Path);
        foreach (string line in lines)
        {
            await user.RunAsync(line);
        }

        Assert.That(await RunAsync(PrintedCommands.Blocks("README.md", "csharp").Single()), Is.EqualTo("{} 20"));
        Assert.That(await RunAsync(PrintedCommands.Blocks(LibraryPage, "csharp").Single()), Does.Contain("{host=\"a\"} 12.5").And.Not.Contain("warning"));
        string sample = await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "tools", "EmbeddedSample", "Program.cs"));
        Assert.That(await RunAsync(sample), Does.Contain("avg(cpu_usage)  =>  {} 50").And.Contain("303 samples in total").And.Not.Contain("warning"));

        async Task<string> RunAsync(string program)
        {
            await File.WriteAllTextAsync(Path.Combine(user.WorkingDirectory, "Program.cs"), program);
            return (await user.RunAsync("dotnet run")).Trim();
        }
    }

    private string[] Packages(string pattern) =>
        [.. Directory.GetFiles(_directory.Path, pattern, SearchOption.AllDirectories).DistinctBy(Path.GetFileName)]; // dependencies are packed too

    private string PackageOf(string name) => Packages($"{name}.?.*.nupkg").Single();
}
