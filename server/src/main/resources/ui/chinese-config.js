// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The Chinese for the codes of ConfigText.java.
export default {
  AT_LINE: '第 {0} 行第 {1} 列：{2}',
  NOT_VALID_AS: '内容不是有效的 {0}：{1}',
  TOO_COSTLY_TO_CHECK: '未检查语法，因为{0}',
  PARSER_FAILED: '未检查语法，因为 {0} 解析器无法读取此内容',
  UNKNOWN_TYPE: '未知类型 {0}{1}',
  UNKNOWN_NAMESPACE: '未知命名空间 {0}{1}；发布时会创建它',
  CUSTOM_TAG: 'Spring Boot 无法读取自定义标签 {0}',
  BYTE_ORDER_MARK: '内容以字节顺序标记（BOM）开头，部分应用无法读取',
  MERGE_CONFLICT: '此处开始有未解决的合并冲突',
  READ_AS_REPOSITORY: '文件夹 {0} 看起来是代码仓库，因此其名称不用作分组',
  READ_AS_GROUP: '{0} 被视为分组；如果它是代码仓库，请导入到分组 DEFAULT_GROUP',
  OTHER_NAMESPACE: '转储中的命名空间 {0} 将导入到 {1}',
  SEVERAL_DATABASES: '转储包含多个数据库的配置；它们会一起导入',
  ASSUMED_COLUMNS: '转储未给出列名，因此按 Nacos 的列顺序读取；已通过一行的 md5 确认该顺序',
  ASSUMED_MYSQL: '转储的方言不明，因此按 MySQL 读取 {0} 中的反斜杠；若为 PostgreSQL，请在首行添加 SET standard_conforming_strings = on;',
  NOT_UTF8: '内容不是 UTF-8 文本；请另存为 UTF-8',
  CANNOT_BE_STORED: '未导入任何配置，因为部分条目无法保存：{0}。{1}',
  CORRECT_THEM: '请修正这些条目。',
  CORRECT_OR_FORCE: '请修正这些条目，或强制导入以跳过它们。试运行会列出全部条目。',
  FORCE_LEAVES_OUT: '{0}；强制导入时将跳过此条目',
  AND_MORE_CONFIGURATIONS: '{0} 及另外 {1} 个',
  DATA_KEY_DROPPED: '明文将替换加密配置，其数据密钥会被丢弃',
  SEALED_VALUES_DROPPED: '当前内容包含密封值，而新内容没有',
  OLD_DATA_KEY: '该配置已加密，客户端会用旧的数据密钥解密此文本',
  INVALID_SYNTAX: '{0} 不是有效的 {1}：{2}。{3}',
  NOT_PUBLISHED: '{0} 未发布：{1}。{2}',
  FIX_OR_FORCE: '请修正，或强制发布以跳过此检查。',
};
