using Tsdb.Server.Configuration;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Configuration;

public sealed class DataPlaceTests
{
    private TemporaryDirectory _folder = null!;

    private string Project => _folder["project"];

    private string Program => Path.Combine(Project, "bin", "Release", "net10.0");

    [SetUp]
    public void CreateFolder() => _folder = new TemporaryDirectory();

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public void Find_NoDataAnywhere_IsWhereTheCommandWasTyped() => AssertFound(_folder["data"]);

    [Test]
    public void Find_DataInTheProjectsFolderOnly_IsThat()
    {
        AddData(Project);
        AssertFound(Path.Combine(Project, "data"));
    }

    [Test]
    public void Find_DataInBoth_IsWhereTheCommandWasTyped()
    {
        AddData(Project);
        AddData(_folder.Path);
        AssertFound(_folder["data"]);
    }

    [Test]
    public void Find_PublishedProgram_LooksNowhereElse()
    {
        AddData(Project);
        Assert.That(DataDirectoryResolver.Find("data", _folder.Path, Program), Is.EqualTo(_folder["data"]));
    }

    private static void AddData(string parent) =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(parent, "data")).FullName, "MANIFEST"), "");

    private void AssertFound(string expected)
    {
        Directory.CreateDirectory(Program);
        File.WriteAllText(Path.Combine(Project, "Tsdb.Server.csproj"), "");
        Assert.That(DataDirectoryResolver.Find("data", _folder.Path, Program), Is.EqualTo(expected));
    }
}
