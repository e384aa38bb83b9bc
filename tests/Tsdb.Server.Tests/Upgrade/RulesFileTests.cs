using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Upgrade;

public sealed class RulesFileTests
{
    [Test]
    public void Example_IsRead()
    {
        StoredGroup[] groups = [new("shop", "team", "g", "name: g")];
        byte[] example = FormatDocument.Bytes("hex RULES");

        Assert.That(RulesFile.Decode(example, RulesFile.Name), Is.EqualTo((groups, true)));
    }
}
