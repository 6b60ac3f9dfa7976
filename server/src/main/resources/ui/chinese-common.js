// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The Chinese for the codes of CommonText.java.
export default {
  COMMA: '，',
  SEMICOLON: '；',
  DETAIL: '{0}：{1}',
  REMARK: '{0}（{1}）',
  EXPECTED: '{0}（应为：{1}）',
  NO_ANSWER: '以下服务器没有响应：{0}',
  SERVICE: '服务 {0}',
  CONFIGURATION: '配置 {0}',
  NAMESPACE: '命名空间 {0}',
  CLIENT: '客户端 {0}',
  USER: '用户 {0}',
  ROLE: '角色 {0}',
};
